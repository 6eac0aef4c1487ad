-- The helpers for runs of sagas. The build appends this file to prelude.lua, whose locals it uses.

local function run_of(name, id)
  if type(name) ~= "string" or type(id) ~= "string" then fail("wrong_type", "a run is named by its saga and its business ID, as in \"rental\", \"r1\"") end
  return bv.actor("saga", bv.saga_id(name, id))
end

-- For the functions that also take a run's whole ID.
local function named_run(name, id) return id == nil and bv.actor("saga", name or "") or run_of(name, id) end

local function signal_of(name, payload)
  if payload ~= nil and type(payload) ~= "string" then payload = helpers.json.encode(payload) end
  return {name = name, payload = payload}
end

function helpers.start_saga(name, id, input, options)
  local run = run_of(name, id)
  options = options or {}
  for key in pairs(options) do
    if key ~= "owner" and key ~= "signal" and key ~= "payload" then fail("unknown_field", "a start has owner, signal and payload, not `" .. tostring(key) .. "`") end
  end
  local signal = (options.signal or options.payload ~= nil) and signal_of(options.signal, options.payload) or nil
  run:start_run{definition = name, input = bv.saga_input(input or {}), owner = options.owner, signal = signal}
  return run
end

function helpers.signal_saga(name, id, signal, payload) run_of(name, id):receive(signal_of(signal, payload)) end
function helpers.cancel_saga(name, id, reason) run_of(name, id):cancel{reason = reason} end

-- --- Requests ---------------------------------------------------------------------------------------------------------------------------------

local final_statuses = {completed = true, compensated = true, cancelled = true, discarded = true}

-- Returns the response to the request with this token, if it is among the events after `version`, and the last version read.
local function find_response(run, token, version)
  repeat
    local page = run:history{after = version}
    for _, event in ipairs(page) do
      version = event.version
      local response = event.name == "responded" and event.payload.response
      if response and response.request:sub(1, #token + 1) == token .. "." then return response, version end
    end
  until #page == 0
  return nil, version
end

-- The form of the command ID makes the signal a request: protocols/edge/receipts/request_ids.hpp.
function helpers.request_saga(name, id, signal, payload, within)
  local run, token = run_of(name, id), bv.actor("saga").id
  within = within or 10
  local seconds = type(within) == "number" and within or type(within) == "userdata" and within.seconds
  if not seconds then fail("wrong_type", "the last argument of request_saga is a time, as in seconds(5)") end
  local deadline = bv.clock() + seconds
  local version = run:receive(signal_of(signal, payload), {command_id = " request:" .. token}).version
  while true do
    bv.follow_changes(run)
    local has_ended, response = final_statuses[bv.look(run).status], nil
    response, version = find_response(run, token, version)
    if response and response.fault then fail(response.fault.code, response.fault.message, run.id) end
    if response then
      if response.result == "" or response.result == "null" then return nil end
      return helpers.json.decode(response.result)
    end
    if has_ended then fail("saga_no_response", "the run accepted the signal, but has ended without responding to it", run.id) end
    local left = deadline - bv.clock()
    if left <= 0 then fail("saga_response_timeout", "the run accepted the signal, but has not responded within " .. seconds .. " s", run.id) end
    bv.changed(run, version, min(left, look_again))
  end
end

-- --- Repairs ----------------------------------------------------------------------------------------------------------------------------------

function helpers.redrive_saga(name, id) run_of(name, id):redrive() end
function helpers.skip_compensation(name, id, reason, call) run_of(name, id):skip{reason = reason, call = call} end
function helpers.compensate_saga(name, id, reason) run_of(name, id):compensate{reason = reason} end

function helpers.supply_result(name, id, result, reason, call)
  run_of(name, id):supply{result = result ~= nil and helpers.json.encode(result) or nil, reason = reason, call = call}
end

-- --- Lists and trees --------------------------------------------------------------------------------------------------------------------------

local runs_max = 1000

function helpers.find_sagas(filter)
  local query, count_max = {limit = 100, attribute = {}}, runs_max
  for key, value in pairs(filter or {}) do
    if key == "attributes" and type(value) == "table" then
      for name, wanted in pairs(value) do insert(query.attribute, name .. "=" .. tostring(wanted)) end
      sort(query.attribute)
    elseif key == "status" or key == "definition" or key == "parent" then
      query[key] = value
    elseif key == "count" and math.type(value) == "integer" then
      count_max = value
    else
      fail("unknown_field", "find_sagas takes status, definition, parent, a table of attributes and an integer count; check `" .. tostring(key) .. "`")
    end
  end
  local rows = {}
  repeat
    local page = bv.ask_query("ListSagas", query)
    for _, row in ipairs(page.items) do
      if #rows >= count_max then return rows end
      insert(rows, row)
    end
    query.cursor = page.next_cursor
  until query.cursor == nil
  return rows
end

-- Runs that restart each other can each be the other's parent, so `seen` is needed.
local function add_children(node, seen)
  seen.count, seen.ids[node.id], node.children = seen.count + 1, true, {}
  local rows = helpers.find_sagas{parent = node.id, count = runs_max + 1}
  for place = #rows, 1, -1 do
    local row = rows[place]
    if seen.count >= runs_max then
      node.truncated = true
    elseif not seen.ids[row.id] then
      insert(node.children, add_children({id = row.id, status = row.status, restarts = row.restarts}, seen))
    end
  end
  return node
end

function helpers.saga_tree(name, id)
  local run = named_run(name, id)
  local state = run.state
  return add_children({id = run.id, status = state.status, restarts = state.restarts, parent = state.parent}, {count = 0, ids = {}})
end

local function add_tree_lines(lines, node, indent)
  insert(lines, indent .. node.id .. ": " .. node.status .. (node.restarts > 0 and ", restarts: " .. node.restarts or ""))
  for _, child in ipairs(node.children) do add_tree_lines(lines, child, indent .. "  ") end
  if node.truncated then insert(lines, indent .. "  (more children)") end
  return lines
end

function helpers.show_saga_tree(name, id)
  local tree = helpers.saga_tree(name, id)
  local lines = tree.parent and {tree.parent .. ": " .. bv.actor("saga", tree.parent).state.status} or {}
  print(concat(add_tree_lines(lines, tree, tree.parent and "  " or ""), "\n"))
end

function helpers.show_saga(name, id)
  local run = named_run(name, id)
  local state = run.state
  local lines = {run.id .. ": " .. state.status}
  for number, step in ipairs(state.steps) do insert(lines, "  " .. number .. ". " .. step.status .. ": " .. step.name) end
  if state.waits_until then insert(lines, "  waits until " .. state.waits_until) end
  if state.parent then insert(lines, "  parent: " .. state.parent) end
  if state.published then insert(lines, "  published: " .. state.published) end
  for _, attribute in ipairs(state.attributes or {}) do insert(lines, "  attribute: " .. attribute.name .. "=" .. attribute.value) end
  for _, signal in ipairs(state.signals) do insert(lines, "  unread signal: " .. signal.name) end
  if state.fault then insert(lines, "  fault: " .. state.fault.code .. ": " .. state.fault.message) end
  if state.output then insert(lines, "  output: " .. state.output) end
  print(concat(lines, "\n"))
end
