import {
  type GraphQLArgumentConfig,
  GraphQLBoolean,
  GraphQLEnumType,
  type GraphQLFieldConfig,
  type GraphQLFieldConfigMap,
  GraphQLFloat,
  type GraphQLInputType,
  GraphQLInt,
  GraphQLList,
  GraphQLNonNull,
  GraphQLObjectType,
  type GraphQLOutputType,
  GraphQLScalarType,
  GraphQLString,
} from 'graphql'
import { assert, defined } from '../../model/assert.js'
import type { Parameter } from '../rest/parameter.js'
import type { JsonSchema } from '../rest/schema.js'
import { FIELD_COSTS } from './query-limits.js'
import type { RequestReads } from './request-reads.js'

/** An object as REST shows it. */
export type Shown = Readonly<Record<string, unknown>>
export type Field = GraphQLFieldConfig<Shown, RequestReads>
export type Fields = Readonly<Record<string, Field>>

const Count = new GraphQLScalarType({
  name: 'Count',
  description: 'A whole number from 0 to 2^53-1. `Int` would end at 2^31-1.',
})

const DateTime = new GraphQLScalarType({
  name: 'DateTime',
  description: 'An instant in UTC, such as `2026-01-31T12:00:00.000Z`.',
  specifiedByURL: 'https://scalars.graphql.org/andimarek/date-time.html',
})

const entryFields = (value: GraphQLOutputType, description: string) => ({
  name: { type: new GraphQLNonNull(GraphQLString), description: 'The name in the object.' },
  value: { type: value, description },
})

const NamedText = new GraphQLObjectType({
  name: 'NamedText',
  description: 'An entry where REST has an object with any names.',
  fields: entryFields(new GraphQLNonNull(GraphQLString), 'The text with this name.'),
})

const Texts = new GraphQLNonNull(new GraphQLList(new GraphQLNonNull(GraphQLString)))
const NamedTexts = new GraphQLObjectType({
  name: 'NamedTexts',
  description: 'An entry where REST has an object with any names and lists.',
  fields: entryFields(Texts, 'The list with this name.'),
})

const DEPENDENCY_KIND = ['DependencyKind', 'When a dependency is needed.'] as const
const SEARCH_FACET = ['SearchFacet', 'A property of packages that a search can count.'] as const
const SEARCH_FORMAT = ['SearchFormat', 'A package format, or `oci` for images and charts.'] as const

/** Names and descriptions of choices, by their place. Without an entry, a choice is called like its place. */
const CHOICES: Readonly<Record<string, readonly [name: string, description: string]>> = {
  DependencyKind: DEPENDENCY_KIND,
  RequirementKind: DEPENDENCY_KIND,
  FacetFacet: SEARCH_FACET,
  Facets: SEARCH_FACET,
  FoundItemFormat: SEARCH_FORMAT,
  Format: SEARCH_FORMAT,
  ContentHashAlgorithm: ['HashAlgorithm', 'How a hash was computed.'],
  SignatureAlgorithm: ['SignatureAlgorithm', 'How a signature was made.'],
  OwnersScope: ['OwnerScope', 'What a key owns.'],
  ResolvedPackageChoice: ['VersionChoice', 'Why a version was chosen.'],
  GrantedRoleRole: ['Role', 'What an account may do. Each role includes those before it.'],
  CallerMode: ['AccessMode', 'Who may read and publish.'],
  MemberRole: ['MemberRole', 'What a node does in the cluster.'],
}

/** Makes GraphQL types of the shapes that describe the answers of REST, so both have the same names and descriptions. */
export class ShapeTypes {
  readonly #objects = new Map<string, GraphQLObjectType>()
  readonly #choices = new Map<string, GraphQLEnumType>()

  /** @param linksOf returns fields that lead from a type to others. They replace those of the same name. */
  constructor(private readonly linksOf: (type: string) => Fields | undefined) {}

  /** Returns the type of a shape. It can be null. @param name for a choice, which has no title */
  output(shape: JsonSchema, name = ''): GraphQLOutputType {
    const { type, items, additionalProperties: values } = shape
    if (type === 'array') return new GraphQLList(new GraphQLNonNull(this.output(items as JsonSchema, name)))
    if (type !== 'object') return this.#simple(shape, name)
    if (values === undefined) return this.#object(shape)
    return new GraphQLList(
      new GraphQLNonNull((values as JsonSchema).type === 'array' ? NamedTexts : NamedText),
    )
  }

  /** Returns an argument that stands for a parameter in a URL. */
  argument(name: string, { description, schema, isRequired }: Parameter<unknown>): GraphQLArgumentConfig {
    const { type, items, default: usual } = schema
    const single = (type === 'array' ? items : schema) as JsonSchema
    const inner =
      single.type === 'integer' ? GraphQLInt : (this.#simple(single, capital(name)) as GraphQLInputType)
    const whole = type === 'array' ? new GraphQLList(new GraphQLNonNull(inner)) : inner
    return {
      type: isRequired === true ? new GraphQLNonNull(whole) : whole,
      description: description.replace(' Separated by commas.', ''),
      defaultValue: usual,
    }
  }

  #simple({ type, enum: values, format, description }: JsonSchema, name: string): GraphQLOutputType {
    if (values !== undefined) return this.#choice(name, values as readonly string[], String(description))
    switch (type) {
      case 'string':
        return format === 'date-time' ? DateTime : GraphQLString
      case 'integer':
        return Count
      case 'number':
        return GraphQLFloat
      default:
        assert(type === 'boolean', () => `GraphQL has no type for the shape ${type}`)
        return GraphQLBoolean
    }
  }

  #choice(place: string, values: readonly string[], about: string): GraphQLEnumType {
    const [name, description] = CHOICES[place] ?? [place, about]
    const known = this.#choices.get(name)
    if (known !== undefined) return known
    const made = new GraphQLEnumType({
      name,
      description,
      values: Object.fromEntries(values.map((value) => [value, { value }])),
    })
    this.#choices.set(name, made)
    return made
  }

  #object(shape: JsonSchema): GraphQLObjectType {
    const name = String(defined(shape.title, 'the name of an object'))
    const known = this.#objects.get(name)
    if (known !== undefined) return known
    const fields = () =>
      ({ ...this.#fields(name, shape), ...this.linksOf(name) }) as GraphQLFieldConfigMap<Shown, RequestReads>
    const made = new GraphQLObjectType<Shown, RequestReads>({
      name,
      description: String(shape.description),
      fields,
    })
    this.#objects.set(name, made)
    return made
  }

  #fields(title: string, { properties, required }: JsonSchema): Fields {
    const shapes = Object.entries(properties as Readonly<Record<string, JsonSchema>>)
    // The limit of a page says how many entries there are.
    const isPage = shapes.some(([name]) => name === 'nextCursor')
    return Object.fromEntries(
      shapes.map(([name, shape]) => {
        const type = this.output(shape, `${title}${capital(name)}`)
        const field: Field = {
          type: (required as readonly string[]).includes(name) ? new GraphQLNonNull(type) : type,
          description: String(shape.description),
          ...(shape.additionalProperties !== undefined && { resolve: (source) => entriesOf(source[name]) }),
          ...(shape.type === 'array' && !isPage && { extensions: { complexity: listCost } }),
        }
        return [name, field]
      }),
    )
  }
}

function listCost({ childComplexity }: { readonly childComplexity: number }): number {
  return FIELD_COSTS.assumedEntries * childComplexity
}

function entriesOf(named: unknown): readonly object[] {
  return Object.entries(named as object).map(([name, value]) => ({ name, value }))
}

function capital(name: string): string {
  return `${name.charAt(0).toUpperCase()}${name.slice(1)}`
}
