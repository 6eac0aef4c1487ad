#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/entities/aggregate.hpp"
#include "runtime/metrics.hpp"
#include "runtime/note.hpp"
#include "sagas/engine/definition.hpp"
#include "sagas/engine/resilience/downstream.hpp"

namespace bv::sagas {

class service_gate;

/// How sagas fare, since the node started. Threads: any.
struct engine_metrics {
  runtime::counter completed, compensated, cancelled, parked;
  runtime::counter steps_done, steps_undone;
  runtime::counter calls;  ///< asked of aggregates, services and sagas, repetitions included
  runtime::counter failed_attempts;
  runtime::counter advances;  ///< records that progress took in the journal
  runtime::counter replays;   ///< workflow functions that were run again from the start of their history
  runtime::counter continuations;
  runtime::counter function_retries;  ///< temporary failures to run a workflow's function
  runtime::counter unread_signals;    ///< that were still pending when their run ended
};

/// Runs a query for a saga once the read models are current. Must not block; responds once, on any thread.
using query_runner = std::function<void(std::string tenant, std::string name, bytes parameters, service_handler)>;
/// The URL at which a callback reaches the run; empty if the node has none. Threads: any.
using callback_url_maker = std::function<std::string(const entity_key& run, std::string_view secret)>;
/// A text that cannot be guessed. Threads: any.
using secret_source = std::function<std::string()>;

/// What all sagas of a node share. Lives as long as the aggregate type.
struct engine_parts {
  definitions known;
  std::map<std::string, std::shared_ptr<downstream>, std::less<>> services;
  runtime::note_handler notes;
  engine_metrics measured;
  query_runner queries = {};
  callback_url_maker callback_url = {};
  secret_source draw_secret = {};
  /// By the name of the service. Set before the node starts.
  std::map<std::string, std::shared_ptr<service_gate>, std::less<>> gates = {};
};

struct engine_options {
  std::vector<definition> definitions;
  std::vector<std::shared_ptr<downstream>> services;
  runtime::note_handler notes;
  query_runner queries = {};
  callback_url_maker callback_url = {};
  secret_source draw_secret = {};
  saga_settings settings = {};
};

std::shared_ptr<engine_parts> make_engine(engine_options options);

/// The aggregate type `saga`: register it with the node as any other.
std::unique_ptr<runtime::aggregate_type> make_saga(std::shared_ptr<engine_parts> engine);

/// The aggregate type's name, in addresses and routes.
inline constexpr std::string_view saga_type_name = "saga";

}  // namespace bv::sagas
