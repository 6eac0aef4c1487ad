// Values that all other headers use.
//
// - `BV_ASSERT`, which also runs in release builds
// - `bytes`, `bytes_view`
// - `entity_key`: tenant, type and ID
// - `keyed_list`, the type of a list with a key in a contract
// - `overloaded`, for `std::visit`
// - `result`, `error`, `failure`, `BV_TRY`, `BV_ASSIGN`
// - `timestamp`, `duration`
#pragma once

#include "base/assert.hpp"
#include "base/bytes.hpp"
#include "base/entity_key.hpp"
#include "base/keyed_list.hpp"
#include "base/overloaded.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
