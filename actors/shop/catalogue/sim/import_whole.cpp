// No line of an import is lost or taken twice.

#include "actors/shop/catalogue/sim/import_whole.hpp"

#include <bitvelocity/simulation/checker.hpp>
#include <map>

#include "actors/shop/catalogue/contracts/product_import.hpp"

namespace bv::catalogue {
namespace {

class import_whole_checker final : public sim::judge {
 public:
  static constexpr std::string_view invariant_name = "import_whole";
  import_whole_checker() : judge(invariant_name) {}

  void on_record(const sim::observed_record& record, std::vector<sim::violation>& found) override {
    using namespace product_import;
    if (record.entity.type() != "product_import") return;
    auto& seen = imports_[sim::entity_of(record)];
    const auto check_end = [&](const finished& fact) {
      const auto good =
          seen.dry_run ? 0 : fact.counts.created + fact.counts.changed + fact.counts.counted + fact.counts.unchanged;
      // A stock import has nothing to apply for a line without a quantity.
      if (seen.stock ? seen.entered > good : seen.entered != good)
        report(found, record.committed_at,
               sim::place_of(record) + ": the import finished with " + std::to_string(seen.entered) + " of " +
                   std::to_string(good) + " valid lines applied");
    };
    sim::for_each_event<contract>(record, [&](const event& happened) {
      std::visit(sim::cases{[&](const begun& fact) { seen.dry_run = fact.file.dry_run, seen.stock = fact.file.stock; },
                            [&](const batch_made& fact) { seen.batches[fact.first_line] = fact.lines.size(); },
                            [&](const batch_settled& fact) { seen.entered += seen.batches[fact.first_line]; },
                            check_end, [](const chunk_read&) {}},
                 happened);
    });
  }

 private:
  struct progress {
    bool dry_run = false, stock = false;
    std::map<std::uint32_t, std::size_t> batches;  ///< their lines, by the first one
    std::size_t entered = 0;
  };
  std::map<sim::node_entity, progress> imports_;
};

}  // namespace

sim::invariant import_whole() {
  return {{import_whole_checker::invariant_name,
           "An import finishes only when each valid line has been applied exactly once."},
          [](const sim::plan&) -> std::unique_ptr<sim::checker> { return std::make_unique<import_whole_checker>(); }};
}

}  // namespace bv::catalogue
