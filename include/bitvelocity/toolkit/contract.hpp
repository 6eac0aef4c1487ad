// Contracts by reflection, for code that handles any type.
//
// - `aggregate_contract`, `query_contract`
// - conversion between messages and JSON
// - `json_tape`: a JSON parser
// - `read_message`, `to_bytes`: Cap'n Proto messages
// - the ordinal of a command or an event
// - the checks of a contract's annotations
#pragma once

#include "base/schema/contract.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/json/json_tape.hpp"
#include "base/schema/message.hpp"
#include "base/schema/ordinal.hpp"
#include "base/schema/validation.hpp"
