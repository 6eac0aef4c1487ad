-- What rules find besides Lua: nothing that another machine, or the same one tomorrow, would answer differently. States and read models
-- are computed again from their events.
local next, rawlen, type, tostring, sort, select, format = next, rawlen, type, tostring, table.sort, select, string.format

-- Lua's own order depends on the addresses of things.
function pairs(of)
  local names, count, place = {}, 0, 0
  local name = next(of)
  while name ~= nil do
    count = count + 1
    names[count] = name
    name = next(of, name)
  end
  sort(names, function(one, other)
    if type(one) == type(other) and (type(one) == "number" or type(one) == "string") then return one < other end
    return type(one) < type(other)
  end)
  return function()
    place = place + 1
    local at = names[place]
    if at ~= nil then return at, of[at] end
  end
end

-- An address is no text to keep.
local function said(value)
  local kind = type(value)
  return (kind == "table" or kind == "function" or kind == "thread") and kind or tostring(value)
end
_G.tostring = said
function string.format(how, ...)
  if how:find("%%%-?%d*p") then error("%p is not allowed: it is not deterministic") end
  local values = {...}
  for i = 1, select("#", ...) do
    if type(values[i]) == "table" or type(values[i]) == "function" then values[i] = said(values[i]) end
  end
  return format(how, table.unpack(values, 1, select("#", ...)))
end

-- An error must get out, or a decision that took too long would go on.
for _, name in ipairs {"next", "pcall", "xpcall", "coroutine", "load", "print", "now", "setmetatable", "getmetatable", "rawset"} do _G[name] = nil end
math.random, math.randomseed = nil, nil
