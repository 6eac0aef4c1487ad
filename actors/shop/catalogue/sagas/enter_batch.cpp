// A batch of an import: each product gets its line, then the import hears of it. Nothing is taken back: a file with a
// faulty line is mended and imported again.

#include <bitvelocity/saga.hpp>

#include "actors/shop/catalogue/catalogue.hpp"
#include "actors/shop/catalogue/contracts/product_import.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"

namespace bv::catalogue {
namespace {

using product_import::batch_made;

constexpr sagas::step_name entering{"enter products"};
constexpr const char* stock_saga = "catalogue.set-stock";
constexpr std::size_t lines_at_once = 125;

sagas::call enter(const batch_made& batch, const product_import::line& one) {
  auto entry = one.entry;
  if (one.description_of > 0 && one.description_of <= batch.lines.size())
    entry.description = batch.lines[one.description_of - 1].entry.description;
  return sagas::to<commerce::product::contract>(one.product_id, std::move(entry));
}

sagas::call set_stock(const batch_made& batch, const product_import::line& one) {
  return sagas::to<commerce::inventory::contract>(
      one.entry.sku, commerce::inventory::set_available{one.entry.initial_stock, "import " + batch.import_id});
}

/// A refusal that is as good as done has its code for an answer.
sagas::call settle(const batch_made& batch, const sagas::story& so_far) {
  return sagas::to<product_import::contract>(
      batch.import_id, product_import::settle{batch.first_line, batch.last_line, so_far.answer(entering).value_or("")});
}

sagas::call start(const batch_made& batch) {
  return sagas::to_saga(batch.stock ? stock_saga : "enter-batch",
                        batch.import_id + "~" + std::to_string(batch.first_line), batch);
}

}  // namespace

sagas::definition enter_batch() {
  auto steps = sagas::saga<batch_made>("enter-batch", sagas::version{1});
  steps.step(entering).point_of_no_return().for_each(&batch_made::lines, enter);
  for (const auto code : commerce::product::rejection_codes) steps.even_if(std::string(code));
  return steps.at_once(lines_at_once)
      .retry(sagas::default_undo_retry)
      .step("tell the import")
      .call(settle)
      .retry(sagas::default_undo_retry);
}

sagas::definition set_stock_of_batch() {
  return sagas::saga<batch_made>(stock_saga, sagas::version{1})
      .step(entering)
      .point_of_no_return()
      .for_each(&batch_made::lines, set_stock)
      .ignore_rejection("stock_above_maximum")
      .at_once(lines_at_once)
      .retry(sagas::default_undo_retry)
      .step("tell the import")
      .call(settle)
      .retry(sagas::default_undo_retry);
}

sagas::reaction start_batch() { return sagas::when<product_import::contract, batch_made>("start-batch", start); }

}  // namespace bv::catalogue
