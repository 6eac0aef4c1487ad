#include "actors/shared/processor/mock.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <limits>
#include <utility>

#include "actors/shared/processor/calls.hpp"

namespace bv::processor {
namespace {

/// Without `payment_id`, the prefix of all keys of the tenant and purpose.
std::string account_key(std::string_view tenant, purpose what_for, std::string_view payment_id = {}) {
  const std::string_view purpose_name = to_string(what_for);
  std::string key;
  key.reserve(tenant.size() + purpose_name.size() + payment_id.size() + 2);
  key.append(tenant).append("/").append(purpose_name).append("/").append(payment_id);
  return key;
}

bool is_marked(const instruction& asked, std::string_view mark) {
  return asked.order_id.find(mark) != std::string::npos;
}

bool abandons_page(const instruction& asked) { return asked.hosted && is_marked(asked, "~abandon"); }

/// When the simulated customer completes a page that opens at `now`.
timestamp page_completed_at(const instruction& asked, timestamp now) {
  if (is_marked(asked, "~late")) return asked.page_expires_at - std::chrono::seconds{1};
  return is_marked(asked, "~challenge") ? now + std::chrono::minutes{2} : now;
}

result<bytes> page_outcome(const remembered_payment& account, const instruction& asked, timestamp now) {
  const bool open = now < asked.page_expires_at;
  if (account.closed || (abandons_page(asked) && !open))
    return failure(error_kind::conflict, "payment_abandoned", "the payment page closed without a payment");
  if (abandons_page(asked) || now < account.authorized_at)
    return runtime::retryable(failure(error_kind::conflict, "payment_pending", "the customer has not paid yet"));
  return encode(acknowledgement{"A-" + to_hex(hash128(asked.payment_id)).substr(0, 12)});
}

/// A mock that was restarted knows no authorization, and captures whatever it is asked to.
bool authorization_is_gone(const remembered_payment& account, const instruction& asked, timestamp now) {
  const bool expired = account.authorized_at != timestamp{} && now >= account.authorized_at + mock::authorization_lasts;
  return account.closed || expired || is_marked(asked, "~revoke");
}

/// The operations that are answered at once. Each has its effect once, however often it is asked.
result<bytes> settle(remembered_payment& account, const instruction& asked, timestamp now) {
  switch (asked.operation) {
    case operation::authorize:
    case operation::open_page:
    case operation::statement: break;
    case operation::check_page: return page_outcome(account, asked, now);
    case operation::capture:
      if (account.taken > 0) break;
      if (authorization_is_gone(account, asked, now))
        return failure(error_kind::conflict, "authorization_gone", "the authorization has expired or was released");
      account.taken = asked.amount.minor;
      account.held = 0;
      break;
    case operation::reverse:
      account.closed = true;
      account.held = 0;
      account.given_back = account.taken;
      break;
    case operation::refund:
      // A reversal that has overtaken it has given its money back too.
      if (account.closed || !account.refunds.emplace(asked.reference, asked.amount.minor).second) break;
      account.given_back += asked.amount.minor;
      // A mock that was restarted knows the payment no more; it believes whoever asks.
      account.taken = std::max(account.taken, account.given_back);
      break;
  }
  return encode(acknowledgement{});
}

}  // namespace

mock::mock(mock_options temper, sagas::timer& later, const runtime::clock* time)
    : temper_(temper), later_(later), time_(time) {}

timestamp mock::now() const { return time_ ? time_->now() : timestamp{}; }

remembered_payment& mock::ledger::account_of(std::string_view tenant, const instruction& asked) {
  while (accounts.size() + refunds >= records_max) {
    refunds -= accounts.extract(by_age.front()).mapped().refunds.size();
    by_age.pop_front();
  }
  const auto [found, is_new] = accounts.try_emplace(account_key(tenant, asked.purpose, asked.payment_id));
  if (is_new) {
    found->second.currency = asked.amount.currency;
    by_age.push_back(found);
  }
  return found->second;
}

/// It knows no time: all that it remembers is told.
statement mock::ledger::page(std::string_view tenant, purpose paid_for, const std::string& after) const {
  const auto prefix = account_key(tenant, paid_for);
  statement told;
  for (auto at = accounts.upper_bound(prefix + after); at != accounts.end() && at->first.starts_with(prefix); ++at) {
    const auto& one = at->second;
    if (one.held == 0 && one.taken == 0) continue;
    const auto id = at->first.substr(prefix.size());
    told.entries.push_back({id, id, one.currency, one.held, one.taken, one.given_back, false});
    if (told.entries.size() < entries_per_page_max) continue;
    told.next = id;
    break;
  }
  return told;
}

void mock::call(const sagas::service_request& request, sagas::service_handler answer) {
  instruction asked;
  if (auto read = decode(request.body, asked); !read) return answer(failure(std::move(read).error()));
  if (auto sound = validate(asked); !sound) return answer(failure(std::move(sound).error()));
  if (asked.operation == operation::authorize || asked.operation == operation::open_page)
    return authorize(request.tenant, asked, std::move(answer));
  if (asked.operation == operation::statement)
    return answer(
        encode(ledger_.with([&](const ledger& all) { return all.page(request.tenant, asked.purpose, asked.cursor); })));
  answer(ledger_.with([&](ledger& all) {
    auto& account = all.account_of(request.tenant, asked);
    const auto refunds_before = account.refunds.size();
    auto outcome = settle(account, asked, now());
    all.refunds += account.refunds.size() - refunds_before;
    return outcome;
  }));
}

void mock::authorize(std::string_view tenant, const instruction& asked, sagas::service_handler answer) {
  const auto decided = ledger_.with([&](ledger& all) {
    auto& account = all.account_of(tenant, asked);
    // A request may come later than the one that takes it back: it must then hold no money.
    if (account.closed && !mutated("late-authorization-holds"))
      return decision{.behaviour = response::decline, .authorization_code = {}, .reason = "payment_reversed"};
    const auto made = decide_authorization(asked.order_id, asked.amount, ++account.attempts, temper_);
    // The same authorization again holds no more.
    if (made.behaviour != response::approve || account.taken > 0 || abandons_page(asked)) return made;
    // A page's amount counts as held from the start, so that a page that nobody closes shows in the books.
    if (account.held == 0) account.authorized_at = asked.hosted ? page_completed_at(asked, now()) : now();
    account.held = asked.amount.minor;
    return made;
  });
  result<bytes> outcome;
  switch (decided.behaviour) {
    case response::hang: return;
    case response::approve:
      outcome = encode(asked.hosted ? acknowledgement{.page_id = "page-" + decided.authorization_code}
                                    : acknowledgement{decided.authorization_code});
      break;
    case response::decline:
      outcome = failure(error_kind::conflict, "payment_declined", "the processor declined: " + decided.reason);
      break;
    case response::fail:
      outcome = failure(error_kind::unavailable, "processor_unreachable", "the processor can't be reached now");
      break;
  }
  if (decided.after <= duration::zero()) return answer(std::move(outcome));
  later_.after(decided.after, [answer = std::move(answer), outcome = std::move(outcome)] { answer(outcome); });
}

mock::books mock::totals() const {
  return ledger_.with([](const ledger& all) {
    books sum;
    for (const auto& [_, account] : all.accounts) {
      sum.held += account.held;
      sum.taken += account.taken;
      sum.given_back += account.given_back;
    }
    return sum;
  });
}

config::table mock_table() {
  using std::chrono::milliseconds;
  const auto percent = config::integer(0, 100);
  return config::table_of<mock_options>("payments")
      .key("approve_percent", percent, &mock_options::approve_percent)
      .key("fail_percent", percent, &mock_options::fail_percent)
      .key("hang_percent", percent, &mock_options::hang_percent)
      .key("slow_percent", percent, &mock_options::slow_percent)
      .key("answer_after_ms", config::span<milliseconds>(0, 60'000), &mock_options::answer_after)
      .key("slow_answer_after_ms", config::span<milliseconds>(0, 60'000), &mock_options::slow_answer_after)
      .key("seed", config::integer(0, std::numeric_limits<std::int64_t>::max(), "0 or more"), &mock_options::seed);
}

sagas::downstream_policy mock_policy() {
  sagas::downstream_policy policy;
  policy.bulkhead = {.at_once_max = 256, .waiting_max = 4096};
  return policy;
}

std::shared_ptr<sagas::downstream> make_mock(mock_options temper, const runtime::clock& time, sagas::timer& later) {
  return std::make_shared<sagas::downstream>(std::string(service_name), std::make_unique<mock>(temper, later, &time),
                                             mock_policy(), time, later);
}

}  // namespace bv::processor
