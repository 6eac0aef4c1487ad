#include <bitvelocity/command.hpp>
#include <bitvelocity/toolkit/hosting.hpp>
#include <boost/json.hpp>
#include <chrono>
#include <string>

#include "actors/wallet/cli/ledger_commands.hpp"
#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/views/audit.hpp"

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

json::object summary_of(const payments::books& of, const std::vector<std::string>& wrong) {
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
  for (const auto& one : wrong) problems.emplace_back(one);
  return {{"currencies", std::move(currencies)},
          {"transfersOnTheirWay", of.under_way()},
          {"problems", std::move(problems)}};
}

void print(const payments::books& of, const std::vector<std::string>& wrong, const client_manner& how) {
  const auto all = summary_of(of, wrong);
  if (how.on.json) return how.write(json::serialize(all) + "\n");
  const bool is_empty = all.at("currencies").as_array().empty();
  if (is_empty && wrong.empty()) return how.write("The books balance: the ledger has no accounts yet.\n");
  if (!is_empty) how.write(repl::to_text(all.at("currencies"), how.on) + "\n");
  for (const auto& one : wrong) how.write("WRONG: " + one + "\n");
  if (wrong.empty())
    how.write("The books balance: every transfer left one account and reached another, " +
              std::to_string(of.under_way()) +
              " are in flight.\n"
              "All money came by top-ups.\n");
}

/// The end of the log once the node has everything that its cluster had committed at the time of the call.
result<runtime::log_cursor> caught_up_end(rpc::node_client& node, const entity_key& any_entity,
                                          const client_manner& how) {
  // Reading a history is linearizable: it waits for all shards.
  BV_TRY(rpc::answer_to<std::vector<runtime::logged_event>>(
      [&](auto answer) { node.history(any_entity, 0, 1, std::move(answer)); }, how.timeout));
  return end_of_log(node, how);
}

std::vector<std::string> missing_offsets(const runtime::log_cursor& needed, const runtime::log_cursor& end) {
  std::vector<std::string> problems;
  for (std::size_t i = 0; i < std::min(needed.offsets.size(), end.offsets.size()); ++i)
    if (needed.offsets[i] > end.offsets[i])
      problems.push_back("an account has received offset " + std::to_string(needed.offsets[i].value) + " of shard " +
                         std::to_string(i) + ", which ends at offset " + std::to_string(end.offsets[i].value) +
                         "; was the log restored from an inconsistent backup?");
  return problems;
}

}  // namespace

result<void> run_ledger_verify(rpc::node_client& node, const client_manner& how) {
  const auto is_ledger = [](const auto* type) {
    return have_same_origin(*type, payments::account::contract::reflection());
  };
  if (std::ranges::none_of(node.aggregates(), is_ledger))
    return failure(error_kind::not_found, "app_off",
                   "the node has no ledger, because wallet is not in its [node] apps");
  BV_ASSIGN(auto end, end_of_log(node, how));
  runtime::log_cursor position{std::vector<storage::event_offset>(end.offsets.size())};
  payments::audit audit(end, how.tenant);
  progress so_far(how);
  entity_key last_entity;
  const auto read_to_end = [&] {
    return read_log(node, {.wanted = payments::audited_events(), .after = runtime::to_text(position)},
                    [&](const rpc::followed_events& seen) -> result<bool> {
                      for (const auto& event : seen.events) {
                        BV_TRY(audit.add(event));
                        if (event.entity.tenant() == how.tenant) last_entity = event.entity;
                      }
                      BV_ASSIGN(position, runtime::parse_cursor(seen.cursor));
                      so_far.tell(position, end);
                      return !has_reached(position, end);
                    });
  };
  BV_TRY(read_to_end());
  // A cause is committed before its effect. If the log lacks it after catching up, it will never come.
  std::vector<std::string> problems;
  while (problems.empty() && !has_reached(position, audit.end())) {
    BV_ASSIGN(end, caught_up_end(node, last_entity, how));
    problems = missing_offsets(audit.end(), end);
    BV_TRY(read_to_end());
  }
  if (audit.wants_top_ups()) {
    BV_ASSIGN(end, caught_up_end(node, last_entity, how));
    BV_TRY(read_to_end());
  }
  audit.close();
  for (const auto& problem : audit.proven().problems()) problems.push_back(problem);
  print(audit.proven(), problems, how);
  const auto wrong = problems.size();
  if (wrong == 0) return {};
  return failure(error_kind::conflict, "ledger_wrong", std::to_string(wrong) + " discrepancies found in the ledger");
}

}  // namespace bv::tools
