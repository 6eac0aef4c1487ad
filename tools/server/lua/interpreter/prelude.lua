-- What scripts find besides Lua itself, made of the few functions in `bv` that C++ provides. docs/develop/repl.md describes it for those who use it. The
-- positions that errors carry are those of the script, because this file is loaded without its lines.
local bv = ...

local error, pairs, pcall, select, setmetatable, tostring, type = error, pairs, pcall, select, setmetatable, tostring, type
local insert, sort, concat, min = table.insert, table.sort, table.concat, math.min

local function fail(code, message, context) bv.fail(code, message, context) end

-- Helpers are found when there is no global of their name, so they take no name from a type, a query or a script.
local helpers = bv.helpers
local function global(name) return bv.raw(_G, name) end

-- --- Actors and queries -----------------------------------------------------------------------------------------------------------------

actor = bv.actor

local function snake_case(name) return (name:gsub("(%l)(%u)", "%1_%2"):lower()) end

-- `cart`: called with an id it is an actor. `saga` with a table as well defines one.
local function type_value(name)
  return setmetatable({}, {
    __call = function(_, id, definition)
      if name == "saga" and type(definition) == "table" then return bv.define("saga", id, definition) end
      return actor(name, id)
    end,
    __tostring = function() return name end,
    __index = function(_, wish)
      fail("wrong_type", "specify the id of the " .. name .. ": " .. name .. "(\"ID\")" .. (type(wish) == "string" and ":" .. wish .. "{…}" or ""))
    end,
  })
end

local named_types = {}

local function name_types()
  for _, name in ipairs(bv.types()) do
    local known = name:gsub("[^%w]", "_")
    -- What Lua has by that name stays; actor(name, id) is for every type.
    if not named_types[name] and global(known) == nil then _G[known] = type_value(name) end
    named_types[name] = true
  end
end
name_types()

local query_of, named = {}, {}

-- ListSagas is `list_sagas`, `listSagas` and, if nothing else is called so, `sagas`.
local function name_queries()
  for _, name in ipairs(bv.query_names()) do
    if not named[name] then
      local function ask(parameters) return bv.ask_query(name, parameters) end
      query_of[ask], named[name] = name, true
      local long = snake_case(name)
      _G[long], _G[name:sub(1, 1):lower() .. name:sub(2)] = ask, ask
      local short = long:gsub("^list_", ""):gsub("^search_", "")
      if global(short) == nil then _G[short] = ask end
    end
  end
end
name_queries()

-- An unknown global may be a type or a query that the node has gained in a restart.
setmetatable(helpers, {__index = function(_, name)
  name_types()
  name_queries()
  return global(name)
end})

local function must_be_free(name, fine)
  if fine or global(name) == nil or query_of[_G[name]] then return end  -- a query that is new takes no name from a script
  fail("bad_declaration", "'" .. tostring(name) .. "' is already defined: choose another name")
end

-- view("free_seats", {row = …, on = …, queries = …}): docs/develop/lua.md
local function define_view(name, definition)
  local queries = type(definition) == "table" and definition.queries
  for query in pairs(type(queries) == "table" and queries or {}) do must_be_free(query) end
  bv.define("view", name, definition)
  name_queries()
end
view = view or define_view

-- Only the simulator checks invariants, and takes them from --lua. An embedded node validates the declaration.
local function define_invariant(name, definition) bv.define("invariant", name, definition) end
invariant = invariant or define_invariant

-- aggregate("coupon", {state = …, commands = …, events = …, decide = function(state, command, context) … end, evolve = function(state, event) … end})
function aggregate(name, definition)
  local known = _G[name] == define_view or _G[name] == define_invariant
  for _, one in ipairs(bv.types()) do known = known or one == name end
  must_be_free(name, known)
  bv.define("aggregate", name, definition)
  _G[name] = type_value(name)
end

cluster = {status = bv.cluster_status}
function cluster.nodes() return bv.cluster_status().nodes or {} end
function cluster.shards() return bv.cluster_status().shards or {} end
for _, name in ipairs(bv.types()) do
  if name == "cluster" then setmetatable(cluster, {__call = function(_, id) return actor(name, id) end}) end
end

-- --- Schedules ------------------------------------------------------------------------------------------------------------------------------

-- schedule("billing") is the schedule as an actor. With a table as well, it defines one.
function helpers.schedule(name, definition)
  if definition ~= nil then return bv.define("schedule", name, definition) end
  return bv.actor("bv_schedule", name or "")
end

function helpers.schedules(parameters) return bv.ask_query("ListBvSchedules", parameters) end

-- --- Connectors -----------------------------------------------------------------------------------------------------------------------------

local connectors_max = 1000

-- connector("kafka.orders") and connector("webhook.wh-1") are actors, each with the commands of its own contract.
function helpers.connector(id)
  if type(id) ~= "string" then fail("wrong_type", "specify the connector's ID, as in connector(\"kafka.orders\")") end
  local endpoint = id:match("^webhook%.(.*)$")
  return endpoint and bv.actor("bv_webhook", endpoint) or bv.actor("bv_connector", id)
end

local function add_webhooks(items)
  local cursor
  repeat
    local page = bv.ask_query("ListWebhooks", {limit = 200, cursor = cursor})
    for _, row in ipairs(page.items) do
      insert(items, {id = "webhook." .. row.id, direction = "outgoing", target = row.url, events = row.events, status = row.status,
        delivered = row.delivered, failed = row.failed, retrying = row.retrying, deadLetters = row.deadLetters, replaying = row.replaying,
        lagEvents = row.lagEvents, oldestPendingAt = row.oldestPendingAt,
        problem = row.problem ~= "" and {code = row.problem, since = row.failingSince} or nil})
    end
    cursor = page.next_cursor
  until cursor == nil or #items >= connectors_max
end

local function add_brokers(items)
  for _, row in ipairs(bv.ask_query("ListBvConnectors").items) do
    if row.direction == "incoming" then row.lagEvents, row.deadLetters = nil, nil end  -- only the broker knows them
    insert(items, row)
  end
end

-- A caller who may read only one of the two kinds gets that one.
function helpers.connectors()
  local items, denied = {}, false
  for _, add in ipairs{add_brokers, add_webhooks} do
    local listed, fault = pcall(add, items)
    if not listed and (denied or fault.code ~= "scope_missing") then error(fault, 0) end
    denied = not listed
  end
  return {items = items}
end

-- --- Who asks -------------------------------------------------------------------------------------------------------------------------------

local function back(principal, tenant_before, fine, ...)
  bv.identity(principal, tenant_before)
  if not fine then error(..., 0) end
  return ...
end

function as(principal, run)
  local before, tenant_before = bv.identity(principal)
  return back(before, tenant_before, pcall(run))
end

function tenant(name, run)
  local before, tenant_before = bv.identity(nil, name)
  return back(before, tenant_before, pcall(run))
end

-- --- Time and many things at a time -----------------------------------------------------------------------------------------------------------

sleep = bv.sleep

-- Calls each(1) … each(count), or each(item, place) for a list, `at_once` of them at a time. Results and errors are by place.
function parallel(what, each, at_once)
  local items = type(what) == "table" and what or nil
  local count = items and #items or what
  if math.type(count) ~= "integer" or type(each) ~= "function" then
    fail("wrong_type", "parallel takes a number or a list, and a function: parallel(100, function(i) … end)")
  end
  local results, errors, last = {}, {}, 0
  local function work()
    while last < count do
      last = last + 1
      local place = last
      local fine, value
      if items then fine, value = pcall(each, items[place], place) else fine, value = pcall(each, place) end
      if fine then results[place] = value else errors[place] = value end
    end
  end
  bv.together(work, min(count, at_once or 256))
  return results, errors
end

-- --- Events -----------------------------------------------------------------------------------------------------------------------------------

-- for e in events("ecommerce.order.*", 5) do … end: what is committed from now on, until nothing has come for 5 seconds.
function events(of, patience)
  local stream = bv.open_stream(of, patience)
  bv.begin_stream(stream)
  return stream
end

-- Calls each(event) until it returns something, and returns that. Without a function it prints them.
function watch(of, each, patience)
  for event in events(of, patience) do
    if each then
      local found = each(event)
      if found ~= nil then return found end
    else
      print(event)
    end
  end
end

-- What await() hands to its condition: `o.state.status`, and `o.status` for short.
local seen_metatable = {__index = function(seen, name) return bv.raw(seen, "state")[name] end}

local function look(at)
  local state, version, exists = bv.look(at)
  return setmetatable({id = at.id, type = at.type, state = state, version = version, exists = exists}, seen_metatable)
end

local look_again = 5  -- seconds: should an event have been missed

function await(at, holds, within)
  within = within or 10
  local seconds = type(within) == "number" and within or within.seconds
  if type(holds) ~= "function" then fail("wrong_type", "await takes an actor, a condition and a time: await(order(id), function(o) return o.status == \"paid\" end, 5)") end
  local until_then = bv.clock() + seconds
  while true do
    bv.follow_changes(at)
    local seen = look(at)
    if holds(seen) then return seen end
    local left = until_then - bv.clock()
    if left <= 0 then
      fail("await_timeout", tostring(at) .. " did not meet the condition within " .. seconds .. " s; its state is " .. bv.text(seen.state), tostring(at))
    end
    bv.changed(at, seen.version, min(left, look_again))
  end
end

-- --- Help -----------------------------------------------------------------------------------------------------------------------------------------

local overview = [[
%s
  help(TYPE), help("TYPE.COMMAND"), help(QUERY) show details

  TYPE(id):COMMAND{field = value}            a command; TYPE(id).state, .version, .exists, :history()
  await(TYPE(id), function(state) return state.status == "done" end, 5)
  watch("TYPE", function(e) … end)           new events; events("TYPE", 5) to iterate over them
  parallel(100, function(i) … end)           concurrent calls; results and errors by index
  as("bob", function() … end)                for another principal; tenant("acme", function() … end)
  expect(actual, value), expect(actual, "<", value, message), expect_error(code, function() … end)
  money(12.50, "USD"), usd "12.50", at "2026-12-17T10:00:00Z", now(), seconds(5), days(30)
  start_saga(name, id, input), signal_saga(name, id, signal, payload), cancel_saga(name, id, reason), show_saga(name, id)
  request_saga(name, id, signal, payload), find_sagas{attributes = {…}}, saga_tree(name, id), show_saga_tree(name, id)
  redrive_saga(name, id), skip_compensation(name, id, reason), supply_result(name, id, result, reason), compensate_saga(name, id, reason)
  schedules(), schedule("billing"):pause(), :resume(), :trigger()
  connectors(), connector("kafka.orders"):pause(), :resume(), :replay{since = …}
  next_time(rule, zone, now()), format_time(now(), format, zone), time_parts(now(), zone), json.encode(value), id_of_text(text)
  cluster.nodes(), cluster.shards(), sleep(0.5)]]

local helper_texts = {
  start_saga = "start_saga(name, id, input, {owner = …, signal = …, payload = …}): starts a run and returns it as an actor",
  signal_saga = "signal_saga(name, id, signal, payload): sends a signal to a run; a payload that is not a string is sent as JSON",
  cancel_saga = "cancel_saga(name, id, reason): compensates a run and ends it",
  show_saga = "show_saga(name, id) or show_saga(run_id): prints a run's status, steps, attributes, unread signals, fault and output",
  request_saga = "request_saga(name, id, signal, payload, seconds(10)): sends a signal, and returns the workflow's response or raises its rejection",
  find_sagas = "find_sagas{attributes = {city = \"Oslo\"}, status = …, definition = …, parent = …, count = 1000}: the matching runs, newest first",
  saga_tree = "saga_tree(name, id) or saga_tree(run_id): the run's id, status, restarts and parent, and its children in the same form",
  show_saga_tree = "show_saga_tree(name, id) or show_saga_tree(run_id): prints a run below its parent, with its descendants",
  redrive_saga = "redrive_saga(name, id): resumes a parked run where it stopped, with the current code",
  skip_compensation = "skip_compensation(name, id, reason, call): skips the compensation at which a run is parked; `call` is optional and counts from 1",
  supply_result = "supply_result(name, id, result, reason, call): resumes a parked run as if its failed call had returned the result; `call` is optional",
  compensate_saga = "compensate_saga(name, id, reason): compensates a run that was parked before its point of no return",
  schedule = "schedule(name): .state, :pause{reason = …}, :resume(), :trigger{scheduled_at = …}; see help(\"bv_schedule\")\n" ..
    "schedule(name, {cron = …, zone = …, saga = …, input = …, time_field = …, overlap = …, missed = …}) defines one on an embedded node",
  schedules = "schedules{prefix = …, limit = …, cursor = …}: lists the schedules",
  connector = "connector(id): .state, :pause(), :resume(), :replay{after = …, since = …, before = …}, :cancel_replay(),\n" ..
    ":replay_dead_letters{ids = …}, :discard_dead_letters{ids = …}, :seek{partition = …, to = …};\n" ..
    "see help(\"bv_connector\"), and help(\"bv_webhook\") for webhook.ID",
  connectors = "connectors(): lists the connectors and webhook endpoints with their status, lag and problem",
  next_time = "next_time(\"0 9 1 * *\", \"Europe/Berlin\", instant): the rule's first time after the instant",
  format_time = "format_time(instant, \"%Y-%m-%d %H:%M:%S\", zone): the local date and time as text; %u is the weekday",
  time_parts = "time_parts(instant, zone): year, month, day, hour, minute, second, and weekday with 1 for Monday",
  id_of_text = "id_of_text(text): an entity ID that ignores the text's case and Unicode form",
  json = "json.encode(value), json.decode(text), json.null, and json.object() for an empty object",
}

local function helper_topic(of)
  for name, text in pairs(helper_texts) do
    if of == name or of == helpers[name] then return text end
  end
end

local function topic(of)
  if query_of[of] then return bv.help_query(query_of[of]) end
  local name = type(of) == "userdata" and of.type or tostring(of)
  local aggregate, command = name:match("^([^.:]+)[.:](.+)$")
  if aggregate then return bv.help_type(aggregate, command) end
  return bv.help_type(name) or (query_of[bv.raw(_G, name)] and bv.help_query(query_of[bv.raw(_G, name)]))
end

function help(of)
  if of == nil then
    local names = {}
    for name, value in pairs(_G) do
      if query_of[value] and not name:find("%u") then insert(names, name) end
    end
    sort(names)
    return print(overview:format("types: " .. concat(bv.types(), ", ") .. "\nqueries: " .. concat(names, ", ")))
  end
  print(topic(of) or helper_topic(of) or "no help for " .. tostring(of) .. "; help() lists the topics")
end
