#include <boost/json.hpp>
#include <chrono>
#include <string>

#include "actors/domains/payments/views/audit.hpp"
#include "tools/cli/client/ledger_commands.hpp"
#include "tools/cli/client/log_reading.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;
using payments::to_text;

std::uint64_t events_before(const runtime::log_cursor& place) {
  std::uint64_t sum = 0;
  for (const auto one : place.offsets) sum += one.value;
  return sum;
}

/// Tells now and then how far the reading is.
class progress {
 public:
  explicit progress(const client_manner& how) : how_(how), next_(std::chrono::steady_clock::now() + pause) {}
  void tell(const runtime::log_cursor& at, const runtime::log_cursor& end) {
    if (std::chrono::steady_clock::now() < next_) return;
    next_ = std::chrono::steady_clock::now() + pause;
    how_.remark("read " + std::to_string(events_before(at)) + " of " + std::to_string(events_before(end)) + " events");
  }

 private:
  static constexpr std::chrono::seconds pause{2};
  const client_manner& how_;
  std::chrono::steady_clock::time_point next_;
};

json::object summary_of(const payments::books& of) {
  json::array currencies;
  for (const auto& [currency, sum] : of.sums())
    currencies.push_back({{"currency", currency},
                          {"accounts", sum.accounts},
                          {"transfers", sum.transfers},
                          {"owned", to_text(sum.owned)},
                          {"outside", to_text(sum.outside)},
                          {"onItsWay", to_text(sum.on_its_way)},
                          {"difference", to_text(sum.difference())}});
  json::array problems;
  for (const auto& one : of.problems()) problems.emplace_back(one);
  return {{"currencies", std::move(currencies)},
          {"transfersOnTheirWay", of.under_way()},
          {"problems", std::move(problems)}};
}

void print(const payments::books& of, const client_manner& how) {
  const auto all = summary_of(of);
  if (how.on.json) return how.write(json::serialize(all) + "\n");
  how.write(repl::to_text(all.at("currencies"), how.on) + "\n");
  for (const auto& one : of.problems()) how.write("WRONG: " + one + "\n");
  if (of.problems().empty())
    how.write("The books balance: every transfer left one account and reached another, " +
              std::to_string(of.under_way()) +
              " are on their way.\n"
              "All money came by top-ups.\n");
}

}  // namespace

result<void> run_ledger_verify(rpc::node_client& node, const client_manner& how) {
  BV_ASSIGN(auto end, end_of_log(node, how));
  auto behind = runtime::to_text({std::vector<storage::event_offset>(end.offsets.size())});
  payments::audit audit(std::move(end), how.tenant);
  progress so_far(how);
  const auto read_until = [&](const auto& done) {
    return read_log(node, {.wanted = payments::audited_events(), .after = behind},
                    [&](const rpc::followed_events& seen) -> result<bool> {
                      for (const auto& event : seen.events) BV_TRY(audit.add(event));
                      behind = seen.cursor;
                      BV_ASSIGN(const auto at, runtime::parse_cursor(behind));
                      so_far.tell(at, audit.end());
                      return !done(at);
                    });
  };
  BV_TRY(read_until([&](const runtime::log_cursor& at) { return has_reached(at, audit.end()); }));
  if (audit.wants_top_ups()) {
    BV_ASSIGN(const auto by_now, end_of_log(node, how));
    BV_TRY(read_until([&](const runtime::log_cursor& at) { return has_reached(at, by_now); }));
  }
  audit.close();
  print(audit.proven(), how);
  const auto wrong = audit.proven().problems().size();
  if (wrong == 0) return {};
  return failure(error_kind::conflict, "ledger_wrong", std::to_string(wrong) + " things in the books don't add up");
}

}  // namespace bv::tools
