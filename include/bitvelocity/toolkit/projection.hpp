// Read models with their own keys and row formats. Prefer <bitvelocity/view.hpp>, which is built on these.
//
// - `projection`, `projection_view`
// - `event_log`
// - `interest_in`: the events that a projection receives
// - `row_key`, `row_at`, `edit_row`, `change_row`
// - `query_handler`
// - `query_of`: a handler from a function
#pragma once

#include "runtime/common/query_of.hpp"
#include "runtime/common/rows.hpp"
#include "runtime/log/event_log.hpp"
#include "runtime/log/interest_in.hpp"
#include "runtime/log/projection.hpp"
#include "runtime/query.hpp"
