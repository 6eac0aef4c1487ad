-- The globals of a test file (docs/develop/lua-tests.md), built from the functions in `bv` (subjects.hpp). It returns the
-- list of the declared tests. It runs before the sandbox removes pcall and metatables.
local bv = ...

local error, ipairs, next, pcall, rawget, select, setmetatable, type = error, ipairs, next, pcall, rawget, select, setmetatable, type
local concat, sort, json = table.concat, table.sort, json

local start_time = at "2030-01-01T00:00:00Z"
local shown_bytes_max, shown_depth_max = 2000, 8

local function fail(message, position)
  error({code = "expectation_failed", message = message, position = position or bv.position()})
end

-- Comparing ------------------------------------------------------------------------------------------------------------

local function names_of(fields)
  local names = {}
  for name in next, fields do
    if type(name) == "string" then names[#names + 1] = name end
  end
  sort(names)
  return names
end

local function show(value, depth)
  if type(value) == "string" then return json.encode(utf8.len(value) and value or (value:gsub("[\128-\255]", "?"))) end
  if type(value) ~= "table" then return tostring(value) end
  depth = depth or 0
  if depth == shown_depth_max then return "{…}" end
  local parts, size = {}, 0
  local function add(prefix, member)
    if size > shown_bytes_max then return end
    parts[#parts + 1] = prefix .. show(member, depth + 1)
    size = size + #parts[#parts]
  end
  for _, member in ipairs(value) do add("", member) end
  for _, name in ipairs(names_of(value)) do add(name .. " = ", value[name]) end
  return "{" .. concat(parts, ", ") .. (size > shown_bytes_max and ", …}" or "}")
end

local function differs(what, expected, actual)
  fail(what .. " differs\n  expected: " .. expected .. "\n  actual:   " .. actual)
end

-- Fields that `expected` does not name are ignored. Lists must have the same length.
local function match(path, expected, actual)
  if rawequal(expected, json.null) then
    if actual == nil or rawequal(actual, json.null) then return end
  elseif type(expected) == "table" and type(actual) == "table" then
    if #expected == #actual then
      for position, member in ipairs(expected) do match(path .. "[" .. position .. "]", member, actual[position]) end
      for _, name in ipairs(names_of(expected)) do match(path .. "." .. name, expected[name], actual[name]) end
      return
    end
  elseif type(expected) == "userdata" and type(actual) ~= "userdata" and actual ~= nil then
    if json.encode(expected) == json.encode(actual) then return end  -- money and times in an output
  elseif expected == actual then
    return
  end
  differs(path, show(expected), show(actual))
end

local function match_events(expected, actual)
  local same_names = #expected == #actual
  for position, event in ipairs(expected) do
    if type(event) ~= "table" or type(event[1]) ~= "string" then
      fail("write each event as an argument of its own, as in {\"issued\", percent = 10}")
    end
    same_names = same_names and bv.camel_case(event[1]) == actual[position][1]
  end
  if not same_names then differs("the list of events", show(expected), show(actual)) end
  for position, event in ipairs(expected) do
    for _, name in ipairs(names_of(event)) do match("events[" .. position .. "]." .. name, event[name], actual[position][name]) end
  end
end

local function fault_text(fault)
  return fault.code .. (fault.message ~= "" and ": " .. fault.message or "") .. (fault.context ~= "" and " (" .. fault.context .. ")" or "")
end

-- Subjects -------------------------------------------------------------------------------------------------------------

-- The subjects of the running test. One whose `unchecked` is set has had a failure that the test must still expect.
local subjects = {}

local function require_checked(subject)
  local fault = subject.unchecked
  subject.unchecked = nil
  if fault then fail(fault.text, fault.position) end
end

-- Lua blames a chain of calls on its first line, but looks each method up in the method's own line.
local function new_subject(kind, subject)
  subjects[#subjects + 1] = subject
  return setmetatable({}, {__index = function(object, name)
    local method, position = kind.methods[name], bv.position()
    if kind.fields[name] then return kind.fields[name](subject) end
    if not method then
      fail(kind.name .. " has no `" .. tostring(name) .. "`; it has " .. concat(names_of(kind.methods), ", ") .. ", " ..
           concat(names_of(kind.fields), ", "))
    end
    return function(self, ...)
      if self ~= object then fail("write :" .. name .. "(…) with a colon", position) end
      if name ~= kind.expects_failure then require_checked(subject) end
      subject.position = position
      local succeeded, fault = pcall(method, subject, ...)
      if succeeded then return object end
      if type(fault) ~= "table" or not rawget(fault, "code") then fault = {code = "script_failed", message = tostring(fault)} end
      fault.position = position
      error(fault)
    end
  end})
end

local function check_argument(value, expected_type, usage)
  if type(value) ~= expected_type then fail("write " .. usage) end
  return value
end

local option_types = {now = "userdata", principal = "string", owner = "string", roles = "table"}

-- Sets the subject's clock. Returns the options.
local function read_options(subject, options, ...)
  local known = {...}
  for name, value in next, check_argument(options or {}, "table", "the options as a table") do
    local is_known = false
    for _, known_name in ipairs(known) do is_known = is_known or name == known_name end
    if not is_known then fail("the options are " .. concat(known, ", ") .. ", not `" .. tostring(name) .. "`") end
    if type(value) ~= option_types[name] then fail("the option `" .. name .. "` cannot be a " .. type(value)) end
  end
  options = options or {}
  subject.now = options.now or subject.now or start_time
  return options
end

local function roles_in(options) return concat(options.roles or {}, " ") end

local function record_outcome(subject, what, result, fault)
  subject.result, subject.fault = result, not result and fault or nil
  subject.unchecked = subject.fault and {text = what .. " was rejected with " .. fault_text(fault), position = subject.position}
end

local function result_of(subject)
  require_checked(subject)
  if subject.fault then fail("the last `when` was rejected with " .. fault_text(subject.fault)) end
  return subject.result or fail("call `when` first")
end

local function then_rejected(subject, code)
  check_argument(code, "string", "then_rejected(\"CODE\")")
  subject.unchecked = nil
  if not subject.fault then differs("the outcome", "the rejection " .. code, show(result_of(subject))) end
  if subject.fault.code ~= code then differs("the rejection", code, fault_text(subject.fault)) end
end

-- Entities -------------------------------------------------------------------------------------------------------------

local function handle(subject, command, principal, roles)
  local state, events = bv.entity_handle(subject.type, subject.state, command, subject.id, subject.version, subject.now, principal, roles)
  record_outcome(subject, "the command", state and events, events)
  if state then subject.state, subject.version = state, subject.version + #events end
end

local function entity_state(subject) return bv.entity_state(subject.type, subject.state) end

local entities = {name = "an entity", expects_failure = "then_rejected", fields = {state = entity_state, events = result_of}, methods = {
  given = function(subject, ...)
    for position = 1, select("#", ...) do
      subject.state, subject.version = bv.entity_evolve(subject.type, subject.state, (select(position, ...))), subject.version + 1
    end
  end,
  when = function(subject, command, options)
    options = read_options(subject, options, "now", "principal", "roles")
    handle(subject, check_argument(command, "table", "when({\"COMMAND\", FIELD = …})"), options.principal, roles_in(options))
  end,
  time_out = function(subject)
    local time, command = bv.entity_timer(subject.type, subject.state)
    if not time then fail("the entity has no timer: wake_up returns nothing for " .. show(entity_state(subject))) end
    if time > subject.now then subject.now = time end
    handle(subject, command, nil, "")
  end,
  then_events = function(subject, ...) match_events({...}, result_of(subject)) end,
  then_state = function(subject, state) match("state", check_argument(state, "table", "then_state({FIELD = …})"), entity_state(subject)) end,
  then_rejected = then_rejected,
}}

function entity(aggregate, id)
  bv.entity_state(aggregate)
  return new_subject(entities, {type = aggregate, id = check_argument(id or "test", "string", "entity(\"TYPE\", \"ID\")"), version = 0, now = start_time})
end

-- Read models ----------------------------------------------------------------------------------------------------------

local read_models = {name = "a read model", expects_failure = "then_rejected", fields = {response = result_of}, methods = {
  given = function(subject, aggregate, id, event, options)
    check_argument(id, "string", "given(\"TYPE\", \"ID\", {\"EVENT\", FIELD = …})")
    options = read_options(subject, options, "now", "principal")
    bv.read_model_apply(subject.index, aggregate, id, event, subject.now, options.principal)
  end,
  when = function(subject, name, parameters, options)
    local usage = "when(\"QUERY\", {PARAMETER = …})"
    options = read_options(subject, options, "now", "principal", "roles")
    record_outcome(subject, "the query", bv.read_model_query(subject.index, check_argument(name, "string", usage),
      check_argument(parameters or {}, "table", usage), subject.now, options.principal, roles_in(options)))
  end,
  then_response = function(subject, response)
    match("response", check_argument(response, "table", "then_response({FIELD = …})"), result_of(subject))
  end,
  then_rejected = then_rejected,
}}

function read_model(name)
  return new_subject(read_models, {index = bv.read_model_open(check_argument(name, "string", "read_model(\"NAME\")"))})
end

-- Workflows ------------------------------------------------------------------------------------------------------------

local function run_field(name) return function(subject) return bv.workflow_view(subject.index)[name] end end

local function note_parked(subject)
  local run = bv.workflow_view(subject.index)
  subject.unchecked = run.status == "parked" and {text = "the run is parked with " .. fault_text(run.fault), position = subject.position} or nil
end

local function step(supply)
  return function(subject, ...)
    supply(subject.index, ...)
    note_parked(subject)
  end
end

local function expect_status(subject, status, code)
  local run = bv.workflow_view(subject.index)
  subject.unchecked = nil
  if run.status ~= status or (code ~= nil and run.fault.code ~= code) then
    local has_call, call = pcall(bv.workflow_next_call, subject.index)
    differs("the run", status .. (code and " with " .. tostring(code) or ""),
            run.status .. (run.fault and " with " .. fault_text(run.fault) or "") .. (has_call and "; its next call is " .. call or ""))
  end
  return run
end

local workflows = {name = "a workflow", expects_failure = "then_parked", methods = {
  expect = function(subject, call)
    local expected, actual = bv.call_text(call), bv.workflow_next_call(subject.index)
    if expected ~= actual then differs("the next call", expected, actual) end
  end,
  accept = step(bv.workflow_accept),
  respond = step(bv.workflow_respond),
  fail = step(bv.workflow_fail),
  signal = step(bv.workflow_signal),
  time_out = step(bv.workflow_time_out),
  then_running = function(subject) expect_status(subject, "running") end,
  then_completed = function(subject, output)
    local run = expect_status(subject, "completed")
    if output ~= nil then match("output", output, run.output) end
  end,
  then_compensated = function(subject, code) expect_status(subject, "compensated", code) end,
  then_parked = function(subject, code) expect_status(subject, "parked", code) end,
  then_published = function(subject, status) match("published", status, bv.workflow_view(subject.index).published) end,
  then_attributes = function(subject, attributes)
    for _, name in ipairs(names_of(check_argument(attributes, "table", "then_attributes({NAME = \"VALUE\"})"))) do
      match("attributes." .. name, attributes[name], bv.workflow_attribute(subject.index, name))
    end
  end,
  then_response = function(subject, expected)
    local response, fault = bv.workflow_response(subject.index)
    if fault then fail("the signal was rejected with " .. fault_text(fault)) end
    match("response", expected, response)
  end,
  then_rejected = function(subject, code)
    local response, fault = bv.workflow_response(subject.index)
    if not fault or fault.code ~= code then differs("the rejection", tostring(code), fault and fault_text(fault) or "none: " .. show(response)) end
  end,
  then_compensations = function(subject, ...)
    local expected, actual = {}, bv.workflow_compensations(subject.index)
    for position = 1, select("#", ...) do expected[position] = bv.call_text((select(position, ...))) end
    local function lines(calls) return #calls == 0 and "none" or concat(calls, "\n            ") end
    if lines(expected) ~= lines(actual) then differs("the list of compensations", lines(expected), lines(actual)) end
  end,
}, fields = {status = run_field("status"), output = run_field("output"), now = run_field("now")}}

function workflow(name, id, input, options)
  local subject, usage = {position = bv.position()}, "workflow(\"SAGA\", \"ID\", {FIELD = …})"
  options = read_options(subject, options, "now", "owner")
  subject.index = bv.workflow_start(check_argument(name, "string", usage), check_argument(id, "string", usage),
                                    check_argument(input or {}, "table", usage), subject.now, options.owner)
  note_parked(subject)
  return new_subject(workflows, subject)
end

-- Tests ----------------------------------------------------------------------------------------------------------------

-- A module that a test requires may call these.
function reject(code, message) error({code = code, message = message, position = bv.position()}) end
for _, name in ipairs {"aggregate", "view", "saga", "invariant", "schedule"} do _G[name] = function() end end

local tests, has_begun = {}, false

function test(name, body)
  if type(name) ~= "string" or type(body) ~= "function" then fail("write test(\"NAME\", function() … end)") end
  if has_begun then fail("a test cannot declare another test") end
  tests[#tests + 1] = {name = name, position = bv.position() or "?", run = function()
    subjects, has_begun = {}, true
    body()
    for _, subject in ipairs(subjects) do require_checked(subject) end
  end}
end

return tests
