import { type EChartsOption, init } from 'echarts'

/** How something changes with something else, one line for each program. */
export interface Chart {
  readonly title: string
  readonly x: { readonly name: string; readonly unit?: string }
  readonly y: { readonly name: string; readonly unit: string }
  readonly lines: readonly {
    readonly name: string
    readonly points: readonly (readonly [x: number, y: number])[]
  }[]
}

export function isChart(result: object): result is Chart {
  return 'lines' in result
}

const SIZE = { width: 760, height: 400 }

/** Draws a chart as SVG. Both axes are logarithmic: their values span several powers of ten. */
export function drawChart({ title, x, y, lines }: Chart): string {
  return draw({
    title: { text: title, left: 'center' },
    legend: { bottom: 0, itemGap: 40 },
    grid: { left: 80, right: 30, top: 50, bottom: 80 },
    xAxis: { type: 'log', name: axisName(x), nameLocation: 'middle', nameGap: 28 },
    yAxis: { type: 'log', name: axisName(y), nameLocation: 'middle', nameGap: 58 },
    series: lines.map(({ name, points }) => ({
      type: 'line',
      name,
      data: points.map((point) => [...point]),
      symbolSize: 6,
    })),
  })
}

const RATIO_COLORS = { better: '#2b6cb0', worse: '#c05621' }

/** Draws a bar for each ratio, from a line at 1. The axis is logarithmic, so half is as long as double. */
export function drawRatios(
  title: string,
  bars: readonly { readonly name: string; readonly ratio: number }[],
): string {
  const powers = bars.map(({ ratio }) => Math.log2(ratio))
  const axisText = (power: number) => (power < 0 ? `1/${2 ** -power}` : `${2 ** power}`)
  return draw(
    {
      title: { text: title, left: 'center' },
      grid: { left: 260, right: 30, top: 50, bottom: 55 },
      xAxis: {
        type: 'value',
        // With room for the labels.
        min: Math.floor(Math.min(0, ...powers) - 0.8),
        max: Math.ceil(Math.max(0, ...powers) + 0.8),
        interval: 1,
        axisLabel: { formatter: axisText },
        name: 'times the other program: left of 1 is worse, right of 1 is better',
        nameLocation: 'middle',
        nameGap: 30,
      },
      yAxis: {
        type: 'category',
        inverse: true,
        data: bars.map(({ name }) => name),
        axisLine: { lineStyle: { color: '#000', width: 2 } },
        axisLabel: { color: '#333', lineHeight: 15 },
        axisTick: { show: false },
      },
      series: {
        type: 'bar',
        barWidth: '55%',
        data: bars.map(({ ratio }, at) => ({
          value: powers[at] ?? 0,
          itemStyle: { color: ratio < 1 ? RATIO_COLORS.worse : RATIO_COLORS.better },
          label: { show: true, position: ratio < 1 ? 'left' : 'right', formatter: `${ratio.toFixed(2)} ×` },
        })),
      },
    },
    110 + 42 * bars.length,
  )
}

function draw(option: EChartsOption, height = SIZE.height): string {
  const chart = init(null, null, { renderer: 'svg', ssr: true, ...SIZE, height })
  chart.setOption({ animation: false, backgroundColor: '#fff', ...option })
  const svg = chart.renderToSVGString()
  chart.dispose()
  return svg
}

function axisName({ name, unit }: { readonly name: string; readonly unit?: string }): string {
  return unit === undefined ? name : `${name} (${unit})`
}
