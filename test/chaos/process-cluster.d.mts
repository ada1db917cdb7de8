/** A node process of a {@link ProcessCluster}. */
export interface NodeProcess {
  readonly id: string
  readonly client: string
  /** Absent unless the cluster has gateways. */
  readonly gateway?: string
}

export declare class ProcessCluster {
  static make(count?: number, options?: { readonly gateways?: boolean }): Promise<ProcessCluster>
  readonly nodes: readonly NodeProcess[]
  readonly endpoints: readonly string[]
  /** The command line of another build, for the nodes launched from now on. */
  program: string | undefined
  dataFolder(node: NodeProcess): string
  start(): Promise<void>
  leader(): Promise<NodeProcess>
  launch(node: NodeProcess): void
  ready(node: NodeProcess): Promise<void>
  kill(node: NodeProcess, signal?: NodeJS.Signals): Promise<number | null | undefined>
  close(): Promise<void>
}
