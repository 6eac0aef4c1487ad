#include <bitvelocity/simulation/checker.hpp>
#include <bitvelocity/simulation/playbook.hpp>

#include "actors/payments_simulation.hpp"
#include "actors/wallet/sim/ledger_book.hpp"

namespace bv::sim {
invariant books_balance();             // books_balance.cpp
std::vector<mutant> ledger_mutants();  // mutants.cpp
std::vector<mutant_hint> ledger_mutant_hints();
}  // namespace bv::sim

namespace bv::payments {

std::shared_ptr<const sim::playbook> playbook() {
  sim::playbook all;
  all.invariants = {sim::books_balance()};
  all.open_book = []() -> std::unique_ptr<sim::domain_book> { return std::make_unique<sim::ledger_book>(); };
  all.mutants = sim::ledger_mutants;
  all.mutant_hints = sim::ledger_mutant_hints();
  all.scenarios = scenarios();
  all.workloads.push_back({8, R"(
[[client]]
name = "w"
count = { min = 2, max = 5 }
start = { min = "0s", max = "200ms" }
steps = [
  { ask = "account/w-{n}", command = "open", body = '{"currency": "USD"}' },
  { ask = "intent/top-{n}", command = "topUp", body = '{"amount": {"minor": 10000, "currency": "USD"}}' },
  { wait = { min = "100ms", max = "2s" } },
  { ask = "account/w-{n}", command = "transfer", optional = true, copies = [1, 3], body = [
    '{"transferId": "a-{n}", "to": "w-1", "amount": {"minor": 2500, "currency": "USD"}}',
    '{"transferId": "a-{n}", "to": "w-2", "amount": {"minor": 4000, "currency": "USD"}}'] },
  { ask = "account/w-{n}", command = "putOnHold", optional = true, body = [
    '{"holdId": "h-{n}", "to": "w-1", "amount": {"minor": 5000, "currency": "USD"}, "seconds": 1}',
    '{"holdId": "h-{n}", "to": "w-2", "amount": {"minor": 999, "currency": "USD"}, "seconds": 3}'] },
  { wait = { min = "0s", max = "2s" } },
  { ask = "account/w-{n}", command = ["post", "release"], optional = true, body = '{"holdId": "h-{n}"}' },
  { ask = "account/w-{n}", command = "transfer", optional = true, body = [
    '{"transferId": "b-{n}", "to": "w-1", "amount": {"minor": 7000, "currency": "USD"}}',
    '{"transferId": "b-{n}", "to": "w-2", "amount": {"minor": 1, "currency": "USD"}}'] },
]
)"});
  all.workloads.push_back({2, R"(
[[crowd]]
type = "account"
users = { min = 2, max = 4 }
entities = [1, 2, 3]
think = ["0s..50ms", "0s..500ms"]

[[crowd]]
type = "barcode"
users = { min = 2, max = 4 }
entities = [1, 2, 3]
think = ["0s..50ms", "0s..500ms"]
)"});
  return std::make_shared<const sim::playbook>(std::move(all));
}

}  // namespace bv::payments
