-- Runs a program that arrives as JSON, and returns its variables. A statement is one of:
--   {"action": "resize", "with": ["photo"], "into": "small"}
--   {"in_order": [STATEMENT, …]}
--   {"at_once": [STATEMENT, …]}
local function execute(run, statement, variables, path)
  if statement.action then
    local arguments = {}
    for position, name in ipairs(statement.with) do arguments[position] = variables[name] end
    local response = run:call(http("provider", "POST", {"actions", statement.action}, {json = {arguments = arguments}}))
    variables[statement.into] = response.json.value
  elseif statement.in_order then
    for position, part in ipairs(statement.in_order) do execute(run, part, variables, path .. "." .. position) end
  elseif statement.at_once then
    -- A run takes one step at a time, so each branch is a child.
    local branches = {}
    for position, part in ipairs(statement.at_once) do
      local input = {statement = json.encode(part), variables = json.encode(variables)}
      branches[position] = to_saga("program", path .. "." .. position, input)
    end
    local before = json.decode(json.encode(variables))
    for _, after in ipairs(run:all(branches)) do
      for name, value in pairs(after) do
        if json.encode(value) ~= json.encode(before[name]) then variables[name] = value end
      end
    end
  else
    reject("statement_unknown", "the statement at " .. path .. " has no action, in_order or at_once")
  end
end

saga("program", {
  input = {statement = "text", variables = "text"},
  run = function(run, input)
    local variables = json.decode(input.variables)
    execute(run, json.decode(input.statement), variables, run.id)
    return variables
  end,
})
