---@meta
-- Fields, aggregates and invariants: docs/develop/lua.md and docs/develop/lua-access.md.

---@alias bv.TypeName
---| "text"
---| "integer"
---| "number"
---| "boolean"
---| "money"
---| "instant"
---| string # An enum, such as "draft | sent".

---@class bv.Retraction
---@field event string
---@field key? string
---@field event_key? string

---@class bv.FieldOptions
---@field [1]? bv.TypeName|bv.Fields
---@field list? bv.Field The type of a list's elements.
---@field min? number Of a number's value, or of the length of a text or list.
---@field max? number
---@field doc? string
---@field nullable? boolean The field can be absent, and is then nil.
---@field optional? boolean An omitted text is nil, but an omitted number is 0. Prefer `nullable`.
---@field since? integer Marks an addition to stored data: 2 for the first change, 3 for the next.
---@field pattern? string A regular expression (RE2) that the whole text must match.
---@field example? any
---@field generated? boolean The node generates this ID.
---@field refers? string The aggregate whose entity ID this text holds.
---@field owner? boolean This text of the state names the entity's owner.
---@field owner_of? string The owner of the named entity of that aggregate also owns this one.
---@field personal? boolean Encrypted, and erased with its owner.
---@field secret? boolean
---@field derived_from? string
---@field retracted_by? bv.Retraction|bv.Retraction[]

---@alias bv.Field bv.TypeName|bv.FieldOptions|bv.Fields
---@alias bv.Fields table<string, bv.Field>

---@class bv.CommandDeclaration
---@field internal? boolean Only sagas can send it.
---@field timer? boolean Only `wake_up` can send it.
---@field since? integer
---@field [string] bv.Field|boolean|integer

---@class bv.EventDeclaration
---@field deletes? boolean The event deletes its entity.
---@field since? integer
---@field [string] bv.Field|boolean|integer

---A command or an event, such as {"sold", seats = 2}. A name arrives in camel case.
---@class bv.Message
---@field [1] string
---@field [string] any

---@alias bv.State table<string, any>

---@class bv.Context
---@field id string The entity's ID.
---@field version integer The number of the entity's events; 0 if it does not exist yet.
---@field now bv.Instant
---@field principal string The user who sent the command.
---@field roles table<string, boolean>
---@field command_id string
---@field random integer

---@class bv.StateAccess
---@field route? string Such as "GET /api/tickets/{id}".
---@field entity? "path"|"principal"
---@field scope? string

---@class bv.CommandAccess
---@field route? string Such as "POST /api/tickets/{id}/close".
---@field entity? "path"|"principal"|"generated" Where the entity's ID comes from.
---@field prefix? string Of a generated ID.
---@field success? 200|201|202
---@field location? string
---@field saga? string The run that the command starts, such as "repair-{id}".
---@field scope? string
---@field sender? "anybody"|"operator"|"saga"

---@class bv.Access
---@field state? bv.StateAccess
---@field events? {scope: string}
---@field commands? table<string, bv.CommandAccess>
---@field grants? table<string, string[]> The scopes of each role.

---@class bv.Upcast
---@field to string The newer event.
---@field convert fun(event: bv.Message): table

---@class bv.Aggregate
---@field doc? string
---@field domain? string The first part of the event types.
---@field state bv.Fields
---@field commands table<string, bv.CommandDeclaration>
---@field events table<string, bv.EventDeclaration>
---@field access? bv.Access
---@field decide fun(state: bv.State, command: bv.Message, context: bv.Context): bv.Message|bv.Message[]|nil
---@field evolve fun(state: bv.State, event: bv.Message) Changes the state in place.
---@field wake_up? fun(state: bv.State): bv.Instant?, bv.Message? The time and the command of the entity's timer.
---@field upcast? table<string, bv.Upcast>

---Defines an aggregate.
---@param name string
---@param definition bv.Aggregate
function aggregate(name, definition) end

---Rejects a command or a query, or makes a run compensate. It does not return.
---@param code string
---@param message? string
---@param options? {status: 400|403|404|409}
function reject(code, message, options) end

---@class bv.Invariant
---@field aggregate string
---@field doc? string
---@field check fun(state: bv.State, event: bv.Message, before: bv.State): problem: string|boolean|nil, message: string?

---Defines a condition that the simulator checks after every event. A message or `false` is a violation.
---@param name string
---@param definition bv.Invariant
function invariant(name, definition) end
