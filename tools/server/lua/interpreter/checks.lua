-- `expect` and `expect_error`, for the REPL and for test files.
local bv = ...

local fail, pairs, pcall, select, tostring, type = bv.fail, pairs, pcall, select, tostring, type

local function same(left, right)
  if left == right then return true end
  if type(left) ~= "table" or type(right) ~= "table" then return false end
  for name, value in pairs(left) do
    if not same(value, bv.raw(right, name)) then return false end
  end
  for name in pairs(right) do
    if bv.raw(left, name) == nil then return false end
  end
  return true
end

local comparisons = {
  ["=="] = same,
  ["~="] = function(left, right) return not same(left, right) end,
  ["<"] = function(left, right) return left < right end,
  ["<="] = function(left, right) return left <= right end,
  [">"] = function(left, right) return left > right end,
  [">="] = function(left, right) return left >= right end,
}

-- expect(actual), expect(actual, value), expect(actual, "<", value); a message may follow.
function expect(actual, ...)
  local how, wanted, message = "==", ...
  local given = select("#", ...)
  if given >= 2 and comparisons[wanted] then how, wanted, message = ... end
  local fine = actual
  if given > 0 then fine = comparisons[how](actual, wanted) end
  if fine then return actual end
  local told = given == 0 and "a true value" or (how == "==" and "" or how .. " ") .. bv.text(wanted)
  fail("expectation_failed", (message and message .. ": " or "") .. "expected " .. told .. ", got " .. bv.text(actual))
end

-- expect_error("cart_empty", function() … end): the function must fail so. Gives the error.
function expect_error(code, run)
  local fine, why = pcall(run)
  if fine then fail("expectation_failed", "expected the error " .. code .. ", got none") end
  if type(why) ~= "table" or why.code ~= code then fail("expectation_failed", "expected the error " .. code .. ", got " .. tostring(why)) end
  return why
end
