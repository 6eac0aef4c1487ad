// Are real answers what the description says? Reads {document, answers} from the file that is named; an answer has method, path, status, headers, body.
// Whatever is told but not described is a problem, too.
import { readFileSync } from 'node:fs'
import Ajv2020 from 'ajv/dist/2020.js'
import addFormats from 'ajv-formats'

const { document, answers } = JSON.parse(readFileSync(process.argv[2], 'utf8'))
const toldHeaders = ['etag', 'location', 'idempotent-replayed', 'retry-after', 'www-authenticate', 'bv-consistency']
const problems = new Set()

/** Clients must live with new members; this test must not. What is put together by allOf stays open. */
const closed = (schema, together = false) => {
  if (Array.isArray(schema)) return schema.map(one => closed(one, together))
  if (schema === null || typeof schema !== 'object') return schema
  const made = Object.fromEntries(Object.entries(schema).map(([key, inner]) => [key, closed(inner, key === 'allOf')]))
  if (made.type === 'object' && made.properties && !together) made.additionalProperties ??= false
  return made
}
const parts = new Set(['Receipt', 'Problem'])
const schemas = Object.fromEntries(Object.entries(document.components.schemas).map(([name, schema]) => [name, closed(schema, parts.has(name))]))
const ajv = new Ajv2020({ strict: false, allErrors: true })
addFormats(ajv)
for (const name of ['int32', 'int64', 'float', 'double']) ajv.addFormat(name, true)
ajv.addSchema({ components: { schemas } }, 'doc')
const checks = new Map()
const checkOf = schema => {
  const text = JSON.stringify(schema).replaceAll('"#/components', '"doc#/components')
  if (!checks.has(text)) checks.set(text, ajv.compile(JSON.parse(text)))
  return checks.get(text)
}

const resolved = part => part?.$ref ? part.$ref.slice(2).split('/').reduce((at, key) => at[key], document) : part
const templates = Object.keys(document.paths).sort((a, b) => a.split('{').length - b.split('{').length)
const templateOf = path => {
  const segments = path.split('?')[0].split('/')
  return templates.find(one => {
    const wanted = one.split('/')
    return wanted.length === segments.length && wanted.every((segment, i) => segment.startsWith('{') || segment === segments[i])
  })
}

const seen = new Set()
for (const { method, path, status, headers, body } of answers) {
  const template = templateOf(path)
  const operation = document.paths[template]?.[method.toLowerCase()]
  const say = what => problems.add(`${method} ${template ?? path} ${status}: ${what}`)
  if (!operation) { say('no such operation'); continue }
  seen.add(`${method} ${template}`)
  const described = resolved(operation.responses[status])
  if (!described) { say('the status is not described'); continue }
  for (const name of toldHeaders)
    if (headers[name] && !Object.keys(described.headers ?? {}).some(known => known.toLowerCase() === name)) say(`the header ${name} is not described`)
  if (!body) continue
  const type = (headers['content-type'] ?? '').split(';')[0]
  const content = described.content?.[type]
  if (!content) { say(`the type ${type} is not described`); continue }
  const lines = type === 'application/x-ndjson' ? body.trim().split('\n') : type.endsWith('json') ? [body] : []
  const check = checkOf(content.schema ?? {})
  for (const line of lines)
    if (!check(JSON.parse(line)))
      say(check.errors.slice(0, 4).map(e => `${e.instancePath} ${e.message} ${JSON.stringify(e.params)}`).join('; ') + ` in ${line.slice(0, 300)}`)
}

for (const problem of problems) console.error(problem)
console.log(`${answers.length} answers of ${seen.size} operations, ${problems.size} problems`)
process.exit(problems.size ? 1 : 0)
