// The import of a file. Each line is judged when its chunk comes, by the product's own rules and what the read models
// know of it; a dry run is no more than that. Good lines leave in batches, each a saga that tells when it is through.
//
//   none ──begin──▶ receiving ──last chunk──▶ entering ──last batch settled──▶ done

#include "actors/domains/catalogue/contracts/product_import.hpp"

#include <algorithm>
#include <set>

#include "actors/common/text.hpp"
#include "actors/domains/catalogue/rules/product_rules.hpp"
#include "actors/domains/catalogue/sheets/reader.hpp"
#include "actors/domains/catalogue/views/views.hpp"
#include "actors/domains/catalogue_aggregates.hpp"
#include "actors/domains/commerce/views/stock_view.hpp"
#include "actors/runtime/refusal.hpp"
#include "base/hash.hpp"

namespace bv::catalogue::product_import {
namespace {

namespace product = commerce::product;
using decision = result<std::vector<event>>;

constexpr std::size_t batch_lines_max = 250, open_batches_max = 8;
constexpr std::size_t skus_max = 500'000, message_length_max = 300;

/// The product that a SKU stands for, as far as the read models know it. The id of a new one follows from the SKU and
/// from who had it before: so two imports that bring it at once meet in one product, whatever the views have seen.
std::pair<std::string, product::state> product_of(const std::string& sku, const runtime::context& about) {
  const auto stock = commerce::find_stock(about, sku).value_or(commerce::stock_view::stock_row{});
  if (!stock.on_sale) return {"p-" + to_hex(hash128(sku + "/" + stock.product_id)), {}};
  if (auto row = about.find<listing>(listings_name, listing_key(about.self.tenant(), stock.product_id)))
    return {stock.product_id, std::move(row->product)};
  product::state known{stock.product_id, sku, stock.name, "", stock.category, stock.price};  // the listings trail
  if (stock.draft || stock.published_from != timestamp{})
    known.details = {.publication = {{stock.draft, stock.published_from}}};
  return {stock.product_id, std::move(known)};
}

product::entry entry_of(sheets::row_read row, const product::state& now) {
  if (!row.draft && !row.published_from) return std::move(row.entry);
  const auto before = now.details ? now.details->publication.value_or(product::publication{}) : product::publication{};
  if (!row.entry.details) row.entry.details.emplace();
  row.entry.details->publication = {row.draft.value_or(before.draft), row.published_from.value_or(before.from)};
  return std::move(row.entry);
}

/// Sorts the lines of a chunk into faults and batches.
class judge {
 public:
  judge(const state& now, const runtime::context& about) : now_(now), about_(about), counts_(now.counts) {}

  void take(sheets::line_read read) {
    const std::string sku(common::beginning_of(read.row.entry.sku, entity_key::part_size_max));
    auto good = read.fault ? failure(*read.fault) : judged(std::move(read.row));
    if (!good) {
      const auto& why = good.error();
      ++counts_.faulty;
      faults_.push_back({read.number, sku, std::string(common::beginning_of(why.context, message_length_max)), why.code,
                         std::string(common::beginning_of(why.message, message_length_max))});
    } else if (!now_.file.dry_run) {
      if (batches_.empty() || batches_.back().lines.size() == batch_lines_max)
        batches_.push_back({std::string(about_.self.id()), read.number, read.number, {}});
      batches_.back().last_line = read.number;
      batches_.back().lines.push_back(*std::move(good));
    }
  }

  std::vector<event> events(std::uint64_t received_bytes, place at) && {
    const bool through = received_bytes == now_.file.size_bytes && batches_.empty() && now_.open_batches.empty();
    std::vector<event> all{
        chunk_read{received_bytes, counts_, std::move(faults_), std::move(at), {skus_.begin(), skus_.end()}}};
    for (auto& one : batches_) all.emplace_back(std::move(one));
    if (through) all.emplace_back(finished{counts_});
    return all;
  }

 private:
  result<line> judged(sheets::row_read row) {
    BV_TRY(validate(row.entry));
    const auto hash = hash64(row.entry.sku);
    if (std::ranges::binary_search(now_.skus, hash) || !skus_.insert(hash).second)
      return failure(error_kind::invalid, "sku_twice", "an earlier line has this SKU", "sku");
    const auto [id, known] = product_of(row.entry.sku, about_);
    line made{id, entry_of(std::move(row), known)};
    const auto key = entity_key::trusted(about_.self.tenant(), "product", id);
    auto events = product::decide(known, made.entry, {about_.now, key, 0, {}, {}, about_.random, about_.known});
    if (!events) {
      auto& where = events.error().context;
      where.erase(0, where.find('.') + 1);  // the product's command, of which the file knows nothing
      return failure(events.error());
    }
    ++(known.id.empty() ? counts_.created : events->empty() ? counts_.unchanged : counts_.changed);
    return made;
  }

  const state& now_;
  const runtime::context& about_;
  counts counts_;
  std::set<std::uint64_t> skus_;
  std::vector<fault> faults_;
  std::vector<batch_made> batches_;
};

result<void> check_chunk(const state& now, const append& chunk) {
  if (chunk.offset != now.received_bytes || chunk.offset + chunk.content.size() > now.file.size_bytes)
    return runtime::for_now(rejected("offset_wrong",
                                     "the next chunk begins at " + std::to_string(now.received_bytes) +
                                         ", and the file ends at " + std::to_string(now.file.size_bytes),
                                     "append.offset"));
  if (std::max(std::ranges::count(chunk.content, '\n'), std::ranges::count(chunk.content, '\r')) >
      sheets::chunk_lines_max)
    return malformed("chunk_too_large", "a chunk has " + std::to_string(sheets::chunk_lines_max) + " lines at most",
                     "append.content");
  if (now.skus.size() > skus_max)
    return malformed("file_unreadable", "the file has more than " + std::to_string(skus_max) + " products; split it");
  if (now.open_batches.size() >= open_batches_max)
    return runtime::for_now(rejected("import_busy", "too many products are still being imported; retry shortly"));
  return {};
}

decision on(const state& now, const begin& file, const runtime::context&) {
  if (now.status != status::none && file == now.file) return std::vector<event>{};
  if (now.status != status::none) return rejected("import_exists", "another import already has this id");
  BV_TRY(sheets::check_settings(file));
  return std::vector<event>{begun{file}};
}

decision on(const state& now, const append& chunk, const runtime::context& about) {
  if (now.status == status::none) return runtime::for_now(unknown("import_unknown", "there is no such import"));
  const auto end = chunk.offset + chunk.content.size();
  if (end <= now.received_bytes) return std::vector<event>{};
  BV_TRY(check_chunk(now, chunk));
  auto at = now.place;
  BV_ASSIGN(auto lines, sheets::read_chunk(at, chunk.content, end == now.file.size_bytes, now.file));
  judge all(now, about);
  for (auto& one : lines) all.take(std::move(one));
  return std::move(all).events(end, std::move(at));
}

decision on(const state& now, const settle& told, const runtime::context&) {
  if (std::ranges::count(now.open_batches, told.first_line) == 0) return std::vector<event>{};
  batch_settled settled{told.first_line};
  auto then = now.counts;
  if (!told.refusal.empty()) {
    ++then.faulty;
    settled.fault = {told.first_line, "", "", told.refusal,
                     "a product in the lines up to " + std::to_string(told.last_line) +
                         " changed during the import and rejected its line; import the file again"};
  }
  std::vector<event> events{std::move(settled)};
  if (now.status == status::entering && now.open_batches.size() == 1) events.emplace_back(finished{then});
  return events;
}

void apply(state& now, const begun& fact) {
  now.status = status::receiving;
  now.file = fact.file;
}
void apply(state& now, const chunk_read& fact) {
  now.received_bytes = fact.received_bytes;
  now.counts = fact.counts;
  now.place = fact.place;
  const auto added = now.skus.insert(now.skus.end(), fact.skus.begin(), fact.skus.end());
  std::inplace_merge(now.skus.begin(), added, now.skus.end());
  if (now.received_bytes < now.file.size_bytes) return;
  now.status = status::entering;
  now.skus = std::vector<std::uint64_t>{};
}
void apply(state& now, const batch_made& fact) { now.open_batches.push_back(fact.first_line); }
void apply(state& now, const batch_settled& fact) {
  std::erase(now.open_batches, fact.first_line);
  if (fact.fault) ++now.counts.faulty;
}
void apply(state& now, const finished&) { now.status = status::done; }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::catalogue::product_import

std::unique_ptr<bv::runtime::aggregate_type> bv::catalogue::make_product_import() {
  return std::make_unique<runtime::typed_aggregate<product_import::contract>>();
}
