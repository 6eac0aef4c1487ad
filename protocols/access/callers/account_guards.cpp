#include "protocols/access/callers/account_guards.hpp"

#include <algorithm>
#include <mutex>

#include "base/signature.hpp"
#include "protocols/access/callers/standing.hpp"
#include "protocols/identity/contracts/directory.hpp"

namespace bv::access {
namespace {

/// Empty for other aggregates, and for a malformed command, which the aggregate rejects.
std::optional<person::command> account_command_in(const runtime::command_request& request) {
  if (request.entity.type() != person::contract::reflection().name()) return std::nullopt;
  person::command cmd;
  if (!person::contract::decode(request.command, cmd)) return std::nullopt;
  return cmd;
}

bool includes_admin(const words& roles) { return std::ranges::count(roles, "admin") > 0; }

bool gives_up_own_admin_role(const runtime::command_request& request) {
  const auto cmd = account_command_in(request);
  if (!cmd || signature::of(request.from.principal).actor != request.entity.id()) return false;
  const auto* const assignment = std::get_if<person::set_roles>(&*cmd);
  return assignment ? !includes_admin(assignment->roles) : std::holds_alternative<person::suspend>(*cmd);
}

class last_admin_guard final : public runtime::gateway {
 public:
  last_admin_guard(runtime::gateway& next, const environment& env, std::shared_ptr<const runtime::query_handler> people,
                   edge::worker_pool& workers)
      : next_(next), env_(env), people_(std::move(people)), workers_(workers) {}

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    if (!gives_up_own_admin_role(request)) return next_.ask(std::move(request), std::move(answer));
    if (!workers_.run([this, request, answer] { answer(ask_if_another_admin_remains(request)); }))
      answer(failure(
          {error_kind::overloaded, "overloaded", "too many callers are being looked up; nothing was done", {}, 1000}));
  }
  void view(runtime::view_request request, runtime::view_handler answer) override {
    next_.view(std::move(request), std::move(answer));
  }
  void when_current(timestamp deadline, std::function<void(result<void>)> done) override {
    next_.when_current(deadline, std::move(done));
  }

 private:
  result<runtime::receipt> ask_if_another_admin_remains(const runtime::command_request& request) {
    // One at a time, so that two admins who both step down do not count each other.
    const std::lock_guard lock(mutex_);
    BV_ASSIGN(const bool remains, has_other_admin(request.entity));
    if (!remains)
      return failure(error_kind::conflict, "last_admin",
                     "you are the only active admin; give the role admin to another user first");
    return wait_for<result<runtime::receipt>>([&](auto answer) { next_.ask(request, answer); });
  }

  [[nodiscard]] result<bool> has_other_admin(const entity_key& user) const {
    BV_TRY(env_.kept.wait_until_current());
    identity::directory::list_people query{.limit = 200};
    do {
      identity::directory::people_page page;
      BV_ASSIGN(const auto answer, people_->answer(encode(query), {{.source = runtime::origin::node}}, user.tenant()));
      BV_TRY(decode(answer, page));
      for (const auto& row : page.items)
        // A restored backup lists users who were erased later.
        if (row.id != user.id() && !row.suspended && includes_admin(row.roles) &&
            !env_.keys.is_erased(user.tenant(), row.id))
          return true;
      query.cursor = page.next_cursor;
    } while (query.cursor);
    return false;
  }

  runtime::gateway& next_;
  const environment& env_;
  const std::shared_ptr<const runtime::query_handler> people_;
  edge::worker_pool& workers_;
  std::mutex mutex_;
};

}  // namespace

result<void> check_assigned_roles(const role_book& roles, const runtime::command_request& request) {
  const auto cmd = account_command_in(request);
  const auto* const assignment = cmd ? std::get_if<person::set_roles>(&*cmd) : nullptr;
  // The aggregate rejects a malformed name with `bad_role`.
  if (!assignment || !std::ranges::all_of(assignment->roles, is_name)) return {};
  auto checked = roles.check_roles(assignment->roles);
  if (!checked) checked.error().context = "roles";
  return checked;
}

std::shared_ptr<runtime::gateway> make_last_admin_guard(runtime::gateway& next, const environment& env,
                                                        std::shared_ptr<const runtime::query_handler> people,
                                                        edge::worker_pool& workers) {
  return std::make_shared<last_admin_guard>(next, env, std::move(people), workers);
}

}  // namespace bv::access
