-- Stands between scripts and the few places where Lua runs code without counting its instructions: an endless loop there could not be ended. `guard`
-- holds the functions of sandbox.cpp.
local guard = ...

local error, type = error, type
local create, resume = coroutine.create, coroutine.resume
local load_text, xpcall_unguarded = load, xpcall

function load(chunk, name, _, ...) return load_text(chunk, name, "t", ...) end  -- never compiled code, which nothing checks

function setmetatable(of, metatable)
  if type(metatable) == "table" and guard.raw(metatable, "__gc") ~= nil then guard.refuse("finalizers (__gc) need --unsafe") end
  return guard.setmetatable(of, metatable)
end

local pcall_unguarded = pcall
function pcall(...) return guard.caught(pcall_unguarded(...)) end
function xpcall(f, handler, ...) return guard.caught(xpcall_unguarded(f, guard.guarded(handler), ...)) end

function coroutine.resume(...) return guard.checked(resume(...)) end

local function results(fine, ...)
  if not fine then error(..., 0) end
  return ...
end

function coroutine.wrap(f)
  local made = create(f)
  return function(...) return results(guard.checked(resume(made, ...))) end
end
coroutine.close = nil
