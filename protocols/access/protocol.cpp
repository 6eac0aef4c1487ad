// Access is no way in: it tells the door who comes and what policies say, and lives on HTTP's port as a provider.
#include "protocols/edge/protocol.hpp"

#include "protocols/access/checked_node.hpp"
#include "protocols/access/config/policy_files.hpp"
#include "protocols/access/operators/operations.hpp"
#include "protocols/access/operators/why.hpp"
#include "protocols/edge/door/auth_settings.hpp"
#include "protocols/edge/shares/shares.hpp"
#include "protocols/http/places.hpp"
#include "runtime/log/log_thread.hpp"

namespace bv::access {
namespace {

constexpr duration between_ticks = std::chrono::milliseconds{200};

class service final : public edge::service {
 public:
  explicit service(edge::environment around) : around_(std::move(around)) {}

  result<void> equip(edge::node_behind& node, edge::door_options& how) override {
    const auto& chosen = around_.config.of<settings>();
    entities_ = node.stored;
    log_ = &node.events;
    node.queries.push_back(why_);
    edge::policy::vocabulary known{node.aggregates, {}, {}};
    for (const auto& one : node.queries) known.queries.push_back(&one->contract());
    BV_ASSIGN(roles_, role_book::make(known, chosen));
    if (!chosen.policies.empty()) BV_TRY(tell(policies_.emplace(chosen.policies, std::move(known)).load()));
    if (around_.config.of<edge::auth_settings>().believes()) {
      around_.log("auth mode dev: callers are not authenticated and have every scope", {});
    } else {
      BV_ASSIGN(checked_, checked_node::make(around_, node, roles_));
      how.guarded.with = checked_node::checks_of(checked_);
      node.add_credential_source = std::bind_front(&checked_node::add_source, checked_.get());
      warn_of_unknown_roles(around_.config.of<edge::rate_limits>());
    }
    if (policies_) how.guarded.with.policies = policies_->in_force();
    return {};
  }

  result<void> serve(edge::door& in) override {
    door_ = &in;
    why_->serve(in, roles_, checked_ ? &checked_->around() : nullptr);
    if (checked_ && around_.http) BV_TRY(checked_->add_routes(around_.http->routes, in.entities()));
    if (!checked_ && !policies_) return {};
    const auto kinds =
        checked_ ? runtime::event_kinds::of(checked_->around().revoked.interests()) : runtime::event_kinds();
    ticks_
        .emplace(
            *log_, [kinds](const runtime::event_kinds& grown) { return kinds.may_share(grown); },
            [this] { return tick(); })
        .wake();
    return {};
  }

  void offer(std::vector<std::unique_ptr<admin::operation>>& all) override {
    if (checked_) add_operations(all, checked_->around(), *entities_, *log_, *door_);
  }

  void take_up(const config::values& chosen) override {
    if (!checked_) return;
    checked_->around().limits.change(chosen.of<edge::rate_limits>());
    warn_of_unknown_roles(chosen.of<edge::rate_limits>());
  }

  void measure(edge::metrics& page) const override {
    if (!door_) return;
    if (policies_)
      page.gauge("access_policies_refused",
                 "1 while the policy files are invalid and the previous policies still apply.", refused_);
    if (checked_) checked_->measure(page);
  }

  void add_warnings(std::vector<std::string>& codes) const override {
    if (wrong_key_file_) codes.emplace_back("wrong_key_file");
  }

  void stop() override {
    ticks_.reset();
    if (checked_) checked_->stop();
  }

 private:
  /// Not an error, because released versions start with such a config.
  void warn_of_unknown_roles(const edge::rate_limits& limits) const {
    const auto check = [this](const std::string& setting, const std::string& role) {
      if (const auto known = roles_.check_roles({role}); !known)
        around_.warn(setting + " names an unknown role", {{"role", role}, {"why", known.error().message}});
    };
    for (const auto& [role, limit] : limits.roles) check("[rates] roles", role);
    for (const auto& [name, by_role] : limits.operations)
      for (const auto& [role, limit] : by_role)
        if (!role.empty()) check("[rates] operations", role);
    for (const auto& role : around_.config.of<edge::shares>().exempt_roles) check("[door] exempt_roles", role);
  }

  result<void> tell(const result<std::size_t>& loaded) {
    refused_ = !loaded;
    return loaded.map([this](std::size_t rules) {
      around_.log("policies are in force", {{"rules", std::to_string(rules)}});
    });
  }

  duration tick() {
    if (const auto now = std::chrono::steady_clock::now(); policies_ && now >= files_due_at_) {
      files_due_at_ = now + between_ticks;
      if (const auto loaded = policies_->load_if_changed()) {
        if (!tell(*loaded))
          around_.warn("the previous policies stay in force",
                       {{"place", loaded->error().context}, {"why", loaded->error().message}});
        if (checked_)
          checked_->around().audit(
              {entity_key::default_tenant, {}, "access.policies", {}, *loaded ? "ok" : loaded->error().code, {}, {}});
      }
    }
    wrong_key_file_ = checked_ && checked_->has_wrong_key_file();
    return checked_ && checked_->tick() ? duration::zero() : between_ticks;
  }

  const edge::environment around_;
  edge::stored_data* entities_ = nullptr;
  runtime::event_log* log_ = nullptr;
  edge::door* door_ = nullptr;
  role_book roles_;
  const std::shared_ptr<why_query> why_ = std::make_shared<why_query>();
  std::optional<policy_files> policies_;
  std::atomic<bool> refused_{false};
  std::atomic<bool> wrong_key_file_{false};
  std::chrono::steady_clock::time_point files_due_at_;
  std::shared_ptr<checked_node> checked_;  ///< null in auth mode dev
  std::optional<runtime::log_thread> ticks_;
};

}  // namespace

edge::protocol protocol() {
  return {.name = "access",
          .settings = table(),
          .more_settings = more_tables(),
          .make = [](const edge::environment& around) { return std::make_unique<service>(around); }};
}

}  // namespace bv::access
