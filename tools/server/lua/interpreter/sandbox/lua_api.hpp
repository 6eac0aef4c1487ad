#pragma once

// Lua's API, for the library that is compiled as C++. Its functions have C linkage in Debian 12 and C++ linkage in
// Debian 13. These headers declare the right one, whereas lua.hpp always declares C linkage.

#include <lauxlib.h>
#include <lua.h>
#include <lualib.h>
