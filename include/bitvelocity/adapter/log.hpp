// Following the event log outside a read model.
//
// - `log_thread`
#pragma once

#include "runtime/log/log_thread.hpp"
