---@meta
-- Read models: docs/develop/lua.md and docs/concepts/windows.md.

---@alias bv.KeyPart string|number|bv.Instant
---@alias bv.Key bv.KeyPart|bv.KeyPart[]
---@alias bv.Row table<string, any>

---@class bv.Meta
---@field id string The entity's ID.
---@field type string
---@field version integer
---@field at bv.Instant
---@field principal string

---@class bv.Range
---@field from? bv.Key The first key after the prefix, inclusive.
---@field to? bv.Key The last one, inclusive.
---@field after? bv.Key Exclusive.
---@field before? bv.Key Exclusive.
---@field descending? boolean
---@field where? fun(row: bv.Row): any
---@field limit? integer Only for `list`.

---@class bv.WindowQuery
---@field size bv.Duration
---@field step? bv.Duration
---@field count? integer
---@field at? bv.Instant
---@field zone? string

---@class bv.Window
---@field from bv.Instant
---@field to bv.Instant Exclusive.
---@field expired boolean
---@field count table<string, integer> By measure, as are the others.
---@field sum table<string, integer>
---@field min table<string, integer>
---@field max table<string, integer>

---@class bv.Rows
---@field get fun(self, key: bv.Key): bv.Row?
---@field list fun(self, prefix: bv.Key, range?: bv.Range): bv.Row[]

---@class bv.EventRows: bv.Rows
---@field put fun(self, key: bv.Key, row: bv.Row)
---@field remove fun(self, key: bv.Key)
---@field add_to_windows fun(self, series: string, key: bv.Key, values: table<string, integer>, occurred_at?: bv.Instant): boolean
---@field remove_windows fun(self, series: string, key: bv.Key)

---@class bv.QueryRows: bv.Rows
---@field page fun(self, prefix: bv.Key, range?: bv.Range): table
---@field windows fun(self, series: string, key: bv.Key, options: bv.WindowQuery): bv.Window[]

---@class bv.Caller
---@field principal string
---@field roles table<string, boolean>

---@class bv.Query
---@field doc? string
---@field route? string Such as "/api/films/{film}/screenings".
---@field scope? string
---@field everybodys? boolean The response has the data of all users, so the query needs SCOPE:any.
---@field parameters? bv.Fields
---@field answer? bv.Fields Default: a page of rows.
---@field ask fun(query: table<string, any>, rows: bv.QueryRows, caller: bv.Caller): table? Nothing gives 404.

---@class bv.Series
---@field pane bv.Duration
---@field keep bv.Duration
---@field lateness_max? bv.Duration

---@class bv.View
---@field row? bv.Fields
---@field on table<string, fun(event: bv.Message, rows: bv.EventRows, meta: bv.Meta)> By "TYPE.EVENT".
---@field queries? table<string, bv.Query>
---@field windows? table<string, bv.Series>
---@field order? "causal"|"entity"
---@field per_shard? boolean|string True, or the entities' type if each key starts with their ID.
---@field handles_deletion? boolean

---Defines a read model.
---@param name string
---@param definition bv.View
function view(name, definition) end
