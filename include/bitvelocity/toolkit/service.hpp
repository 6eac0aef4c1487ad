// An outside service that sagas call, implemented in C++. Add it with `domain::service`.
//
// - `downstream`: the interface
// - its circuit breaker and bulkhead
// - `service_gate`: delays calls, for `domain::gate`
// - `backoff`, `jittered`
// - `clock`, which the simulator replaces
// - `command_request`: commands to entities
// - `mock_options`: the latency and failures of a mock
// - `retry_policy`
// - `send_all`: many commands
#pragma once

#include "base/backoff.hpp"
#include "runtime/clock.hpp"
#include "runtime/gateway.hpp"
#include "runtime/send_all.hpp"
#include "sagas/engine/resilience/downstream.hpp"
#include "sagas/engine/resilience/guarded.hpp"
#include "sagas/engine/resilience/mock_options.hpp"
#include "sagas/engine/resilience/retry.hpp"
#include "sagas/engine/resilience/service_gate.hpp"
