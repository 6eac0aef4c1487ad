#include "sagas/engine/application.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <utility>

#include "runtime/handler_fault.hpp"
#include "runtime/note_limiter.hpp"
#include "runtime/read_models/consistent_query.hpp"
#include "runtime/read_models/members_projection.hpp"
#include "runtime/read_models/retractions_projection.hpp"
#include "runtime/user_code.hpp"
#include "sagas/engine/resilience/service_gate.hpp"
#include "sagas/engine/schedules/schedules.hpp"

namespace bv::sagas {
namespace {

template <class Each>
void append(std::vector<Each>& all, const std::vector<Each>& more) {
  all.insert(all.end(), more.begin(), more.end());
}

/// The served tables of a node, by name.
using all_views = std::map<std::string, std::shared_ptr<const runtime::projection_view>, std::less<>>;

/// The read models as one call of a query sees them.
class observed_views final : public runtime::facts {
 public:
  observed_views(const all_views& views, const runtime::observed_query::observer& on_use)
      : views_(views), on_use_(on_use) {}

  [[nodiscard]] const runtime::projection_view* find_view(std::string_view name) const {
    const auto found = views_.find(name);
    if (found == views_.end() || !found->second) return nullptr;
    if (on_use_) on_use_(*found->second);
    return found->second.get();
  }
  std::optional<bytes> find(std::string_view projection, std::string_view key) const override {
    const auto* const view = find_view(projection);
    return view == nullptr ? std::nullopt : view->get(key).value_or(std::nullopt);
  }

 private:
  const all_views& views_;
  const runtime::observed_query::observer& on_use_;
};

/// A query that may look into the other read models too.
class informed_query final : public runtime::observed_query {
 public:
  informed_query(std::unique_ptr<runtime::query_handler> query, const runtime::projection_view* own,
                 std::shared_ptr<const all_views> views, runtime::note_handler notes)
      : observed_query(own), query_(std::move(query)), views_(std::move(views)), notes_(std::move(notes)) {}

  const schema::query_contract& contract() const override { return query_->contract(); }
  void when_caught_up(const std::function<void(result<void>)>& done) const override { query_->when_caught_up(done); }
  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view tenant) const override {
    return answer_observed(parameters, from, tenant, {});
  }
  result<bytes> answer_observed(bytes_view parameters, const runtime::asking& from, std::string_view tenant,
                                const observer& on_use) const override {
    const observed_views views(*views_, on_use);
    auto informed = from;
    informed.known = &views;
    informed.find_view = [&views](std::string_view name) { return views.find_view(name); };
    const auto title = [&] { return "query " + contract().name(); };
    std::shared_ptr<remote_rows> fetched;
    std::optional<remote_row_scope> own_reads;
    const auto& reads = remote_row_scope::current() ? *remote_row_scope::current() : own_reads.emplace(fetched, false);
    auto response = runtime::run_user_code(title, [&] { return query_->answer(parameters, informed, tenant); });
    if (reads.failed) return failure(*reads.failed);
    if (response || !runtime::is_handler_fault(response.error())) return response;
    const std::scoped_lock lock(log_mutex_);
    log_.write({runtime::note_level::error,
                title() + " failed: " + describe(response.error()),
                {},
                from.trace,
                from.correlation,
                true},
               from.now);
    if (!runtime::is_script_fault(response.error())) response.error().context.clear();  // the exception's text
    return response;
  }

 private:
  const std::unique_ptr<runtime::query_handler> query_;
  const std::shared_ptr<const all_views> views_;
  const runtime::note_handler notes_;
  mutable std::mutex log_mutex_;
  mutable runtime::note_limiter log_{notes_};
};

/// Runs the queries of sagas, which read as the system: with every scope, and without opening personal data.
class saga_queries : public std::enable_shared_from_this<saga_queries> {
 public:
  saga_queries(query_handlers queries, runtime::gateway& entities, const runtime::clock& time, saga_host host)
      : queries_(std::move(queries)), entities_(entities), time_(time), host_(std::move(host)) {}

  void run(std::string tenant, const std::string& name, bytes parameters, service_handler reply) {
    if (auto scripted = host_.scripted_query ? host_.scripted_query(name, parameters) : std::nullopt)
      return reply(*std::move(scripted));
    const auto found =
        std::ranges::find_if(queries_, [&](const auto& query) { return query->contract().name() == name; });
    if (found == queries_.end())
      return reply(failure(error_kind::not_found, "unknown_query", "there is no query '" + name + "'", name));
    catch_up(std::make_shared<request>(
        request{{entities_, **found}, std::move(tenant), std::move(parameters), std::move(reply)}));
  }

 private:
  struct request {
    runtime::consistent_query query;
    std::string tenant;
    bytes parameters;
    service_handler reply;
  };
  using request_ptr = std::shared_ptr<request>;

  std::function<void(result<void>)> then(const request_ptr& call, void (saga_queries::*next)(const request_ptr&)) {
    return [weak = weak_from_this(), call, next](const result<void>& waited) {
      if (!waited) return call->reply(failure(waited.error()));
      if (const auto self = weak.lock()) ((*self).*next)(call);
    };
  }

  void catch_up(const request_ptr& call) { call->query.prepare(then(call, &saga_queries::enqueue)); }

  void enqueue(const request_ptr& call) {
    if (!host_.in_background) return answer(call);
    if (!host_.in_background([work = then(call, &saga_queries::answer)] { work({}); }))
      call->reply(
          failure(error{error_kind::overloaded, "too_many_queries", "too many queries of sagas are waiting", {}, 100}));
  }

  void answer(const request_ptr& call) {
    runtime::asking from;
    from.source = runtime::origin::saga;
    from.now = time_.now();
    from.grants = [](std::string_view) { return true; };
    auto response = call->query.answer(call->parameters, from, call->tenant);
    response ? call->reply(*std::move(response)) : catch_up(call);
  }

  const query_handlers queries_;
  runtime::gateway& entities_;
  const runtime::clock& time_;
  const saga_host host_;
};

}  // namespace

application::application(const std::vector<domain>& domains, std::vector<std::shared_ptr<downstream>> services,
                         runtime::note_handler notes, const saga_settings& settings) {
  engine_options engine{.definitions = {}, .services = std::move(services), .notes = notes, .settings = settings};
  const auto contracts = contracts_of(domains);
  for (const auto& each : domains) append(aggregates_, each.aggregates);
  std::set<std::string> saga_names;
  for (const auto& each : domains)
    for (const auto& saga : each.definitions) {
      if (saga.dormant) continue;
      saga_names.insert(saga.name);
      for (const auto& warning : timeout_warnings(saga))
        if (notes) notes({runtime::note_level::warning, warning});
    }
  for (const auto& each : domains) {
    append(views_, each.views);
    append(retention_, each.retention_rules);
    append(gates_, each.gates);
    append(engine.definitions, each.definitions);
    append(engine.services, each.services);
    // An application that was switched off must still learn of the users that were erased meanwhile.
    if (!each.reactions.empty())
      handlers_.push_back(make_reactions(each.name, each.reactions, notes,
                                         {each.replays_history, saga_names, !each.apps.empty(), each.optional_types}));
    append(engine.definitions, dead_letters_of(each.name, each.reactions, contracts, aggregates_));
    for (const auto& one : each.deliveries) {
      handlers_.push_back(make_delivery(one, notes));
      engine.definitions.push_back(dead_letters_of(one, contracts));
    }
    for (const auto& make : each.subscribers) handlers_.push_back(make(notes));
  }
  engine_ = make_engine(std::move(engine));
  aggregates_.push_back(make_saga(engine_));
  schedules_ = std::make_shared<schedule::environment>();
  schedules_->encode_input = [parts = engine_](std::string_view saga, std::string_view json) {
    return encode_run_input(parts->known, saga, json);
  };
  schedules_->notes = engine_->notes;
  for (const auto& each : domains) append(schedules_->declared, each.schedules);
  aggregates_.push_back(schedule::make_type(schedules_));
  append(views_, built_in_views());
  if (auto members = std::make_shared<runtime::members_projection>(contracts); !members->interests().empty())
    views_.push_back({std::move(members), {}});
  if (auto retractions = std::make_shared<runtime::retractions_projection>(contracts);
      !retractions->interests().empty())
    views_.push_back({std::move(retractions), {}});
}

void application::register_with(runtime::node_options& node) const {
  append(node.aggregates, aggregates_);
  for (const auto& one : views_) node.projections.push_back(one.rules);
  append(node.handlers, handlers_);
  node.startup = [parts = engine_, install = schedule::make_installer(schedules_)](runtime::startup_host host) {
    for (const auto& [service, gate] : parts->gates)
      gate->start({host.entities, host.find_view, host.schedule, {}, host.now, {}});
    install(std::move(host));
  };
  for (const auto& make : retention_)
    for (auto& rule : make(node.settings)) {
      rule.built_in = true;
      node.retention.rules.push_back(std::move(rule));
    }
}

std::shared_ptr<void> application::attach(runtime::node& node, const runtime::clock& time, saga_host host) {
  engine_->draw_secret = host.draw_secret;
  engine_->callback_url = host.callback_url;
  engine_->gates.clear();
  for (const auto& declared : gates_)
    if (auto gate = declared.make({node.entities(), node.known(), engine_->notes}))
      engine_->gates.emplace(declared.service, std::move(gate));
  const auto runner = std::make_shared<saga_queries>(
      queries([&](std::string_view name) { return node.projection_of(name); }), node.entities(), time, std::move(host));
  engine_->queries = [weak = std::weak_ptr(runner)](std::string tenant, const std::string& name, bytes parameters,
                                                    service_handler reply) {
    if (const auto attached = weak.lock())
      return attached->run(std::move(tenant), name, std::move(parameters), std::move(reply));
    reply(failure(error_kind::unavailable, "stopping", "the node is stopping"));
  };
  return runner;
}

bool application::holds_calls() const {
  return std::ranges::any_of(engine_->gates, [](const auto& entry) { return entry.second->holds_calls(); });
}

query_handlers application::queries(const view_finder& find) const {
  query_handlers all;
  const auto served = std::make_shared<all_views>();
  for (const auto& one : views_) {
    const auto view = (*served)[one.rules->name()] = find(one.rules->name());
    for (const auto& make : one.queries)
      all.push_back(std::make_unique<informed_query>(make(view), view.get(), served, engine_->notes));
  }
  return all;
}

std::vector<const schema::aggregate_contract*> application::contracts() const {
  std::vector<const schema::aggregate_contract*> all;
  for (const auto& type : aggregates_) all.push_back(&type->contract());
  return all;
}

}  // namespace bv::sagas
