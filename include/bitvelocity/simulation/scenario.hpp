// An application's own tables in scenario files, and recording them from a node.
//
// - `table_reader`
// - `parse_duration`, `parse_span`
// - `describe`
// - `check_scenario`
// - `recording`
// - `event_source`
#pragma once

#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/plan/scenario/format.hpp"
#include "sim/plan/scenario/part_names.hpp"
#include "sim/plan/table_reader.hpp"
#include "sim/plan/times.hpp"
#include "sim/record/record.hpp"
#include "sim/record/source.hpp"
