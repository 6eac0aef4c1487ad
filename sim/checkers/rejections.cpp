// What clients are refused with is in the contracts, where they look it up.
#include <algorithm>
#include <array>

#include "runtime/refusal.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/plan/playbook.hpp"

namespace bv::sim {
namespace {

/// The runtime's, for any command.
constexpr std::array<std::string_view, 3> codes_of_all{"command_id_reused", "command_voided", "version_mismatch"};

class rejections_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "rejections_declared";

  explicit rejections_checker(const plan& of) : judge(invariant_name) {
    const auto declares_none = [](const schema::command_type& one) { return one.rejections.empty(); };
    for (const auto* contract : hosted_contracts(of.hosted))
      if (!std::ranges::all_of(contract->commands(), declares_none)) contracts_.push_back(contract);
  }

  void at_end(const observations& all, std::vector<violation>& found) override {
    for (const auto& asked : all.history) {
      const auto* const told = std::get_if<operation::refused>(&asked.outcome);
      // What breaks a limit of the contract is `invalid`, with codes of the platform.
      if (!told || !runtime::is_refusal(told->why.kind) || told->why.kind == error_kind::invalid) continue;
      const auto& code = told->why.code;
      const auto contract = std::ranges::find(contracts_, asked.entity.type(), &schema::aggregate_contract::name);
      const auto* const command = contract == contracts_.end() ? nullptr : (*contract)->find_command(asked.command);
      if (!command || std::ranges::count(codes_of_all, code) > 0) continue;
      if (code == "forbidden" && command->sender == schema::sender::operators) continue;  // implied by `$Bv.sender`
      if (code == "entity_deleted" && (*contract)->deletable()) continue;                 // implied by `$Bv.deletes`
      if (std::ranges::count(command->rejections, code, &schema::rejection::code) == 0)
        report(found, asked.returned,
               std::string(asked.entity.type_and_id()) + " rejected " + asked.command + " with " + code +
                   ", which is not among the command's $Bv.rejects");
    }
  }

 private:
  std::vector<const schema::aggregate_contract*> contracts_;
};

}  // namespace

invariant rejections_declared() {
  return {{rejections_checker::invariant_name, "A command is rejected only with codes that its contract declares."},
          [](const plan& of) -> std::unique_ptr<checker> { return std::make_unique<rejections_checker>(of); }};
}

}  // namespace bv::sim
