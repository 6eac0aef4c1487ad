// The import of a file. Each line is judged when its chunk comes, by the product's own rules and what the read models
// know of it; a dry run is no more than that. Good lines leave in batches, each a saga that tells when it is through.
//
//   none ──begin──▶ receiving ──last chunk──▶ entering ──last batch settled──▶ done

#include "actors/shop/catalogue/contracts/product_import.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <set>

#include "actors/catalogue_aggregates.hpp"
#include "actors/shop/catalogue/rules/import_entry.hpp"
#include "actors/shop/catalogue/rules/product_rules.hpp"
#include "actors/shop/catalogue/sheets/reader.hpp"
#include "actors/shop/catalogue/views/views.hpp"
#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::catalogue::product_import {
namespace {

namespace product = commerce::product;
using decision = result<std::vector<event>>;

constexpr std::size_t batch_lines_max = 250, open_batches_max = 8;
constexpr std::size_t skus_max = 500'000, message_length_max = 300;
/// A batch starts its saga with one command, which has at most a megabyte. The last line may exceed this limit.
constexpr std::size_t batch_bytes_max = std::size_t{512} << 10;
constexpr std::size_t parents_bytes_max = std::size_t{16} << 20;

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

/// A shop has no currency of its own. This is the one that it ships in.
std::string usual_currency(const runtime::context& about) {
  const auto terms = commerce::find_terms(about.known, about.self.tenant());
  if (!terms || terms->shipping.empty() || terms->shipping.front().rates.empty()) return "USD";
  return terms->shipping.front().rates.front().price.currency;
}

/// Another family and another name mean another product, not a renamed one.
bool is_other_product(const product::state& known, const product::entry& entry) {
  return known.details && known.details->family && entry.details && entry.details->family && entry.name &&
         known.details->family != entry.details->family && known.name != entry.name;
}

/// Sorts the lines of a chunk into faults and batches.
class judge {
 public:
  judge(const state& now, const place& at, const runtime::context& about)
      : now_(now), at_(at), about_(about), counts_(now.counts) {}

  void take(sheets::line_read read) {
    auto sku = read.row.entry.sku;
    if (read.has_product) {
      if (now_.file.stock) read.adjustments.clear();  // they concern the product
      auto good = read.fault ? failure(*read.fault) : now_.file.stock ? judged_count(read) : judged(read);
      if (!good) {
        const auto why = in_plain_words(std::move(good).error());
        ++counts_.faulty;
        faults_.push_back(shortened({read.number, sku, why.context, why.code, why.message}));
        // Nothing of this line is imported, so only what concerns the whole file remains true.
        std::erase_if(read.adjustments, [](const fault& note) {
          return note.code != "column_ignored" && note.code != "currency_assumed";
        });
      } else {
        sku = good->entry.sku;
        if (!now_.file.dry_run && !good->product_id.empty()) add_to_batch(read, *std::move(good));
      }
    }
    if (now_.file.stock && !read.has_product) return;
    for (auto& adjustment : read.adjustments) {
      adjustment.sku = sku;
      count_adjustment(adjustment.code);
      adjustments_.push_back(shortened(std::move(adjustment)));
    }
  }

  std::vector<event> events(std::uint64_t received_bytes, const sheets::parent_list& parents) && {
    const bool through = received_bytes == now_.file.size_bytes && batches_.empty() && now_.open_batches.empty();
    std::vector<event> all{chunk_read{received_bytes,
                                      counts_,
                                      std::move(faults_),
                                      at_,
                                      {skus_.begin(), skus_.end()},
                                      std::move(adjustments_),
                                      {parents.begin(), parents.end()},
                                      {pictures_.begin(), pictures_.end()}}};
    for (auto& one : batches_) all.emplace_back(std::move(one));
    if (through) all.emplace_back(finished{counts_});
    return all;
  }

 private:
  static fault shortened(fault note) {
    note.sku.resize(common::beginning_of(note.sku, entity_key::part_size_max).size());
    note.column.resize(common::beginning_of(note.column, message_length_max).size());
    note.message.resize(common::beginning_of(note.message, message_length_max).size());
    return note;
  }

  void count_adjustment(const std::string& code) {
    auto& tallies = counts_.adjustments ? *counts_.adjustments : counts_.adjustments.emplace();
    auto found = std::ranges::lower_bound(tallies, code, {}, &tally::code);
    if (found == tallies.end() || found->code != code) found = tallies.insert(found, {code, 0});
    ++found->count;
  }

  void add_to_batch(const sheets::line_read& read, line good) {
    if (batches_.empty() || batches_.back().lines.size() == batch_lines_max || batch_bytes_ >= batch_bytes_max) {
      batches_.push_back({std::string(about_.self.id()), read.number, read.number, {}, now_.file.stock});
      batch_bytes_ = 0;
    }
    auto& lines = batches_.back().lines;
    if (read.exported) {
      for (const auto& link : read.exported->pictures) pictures_.insert(link);
      // Hundreds of short rows can inherit one long description, which the batch holds only once.
      const auto same = std::ranges::find(
          lines, good.entry.description, [](const line& earlier) -> const auto& { return earlier.entry.description; });
      if (good.entry.description && same != lines.end()) {
        good.description_of = static_cast<std::uint32_t>(same - lines.begin() + 1);
        good.entry.description.reset();
      }
    }
    batch_bytes_ += encode(good.entry).size();
    batches_.back().last_line = read.number;
    lines.push_back(std::move(good));
  }

  [[nodiscard]] bool was_read(std::string_view sku) const {
    return skus_.contains(hash64(sku)) || std::ranges::binary_search(now_.skus, hash64(sku));
  }

  /// False if it was read before.
  bool mark_read(std::string_view sku) { return !was_read(sku) && skus_.insert(hash64(sku)).second; }

  /// Exports repeat SKUs. A variant that once got its alternative SKU keeps it, in whatever order rows come later.
  result<void> choose_sku(sheets::line_read& read) {
    auto& entry = read.row.entry;
    const auto& alternative = read.exported->alternative_sku;
    if (!mark_read("/" + alternative))
      return failure(error_kind::invalid, "sku_twice", "an earlier line has the same variant");
    const auto stock = commerce::find_stock(about_, alternative);
    const bool is_free = !was_read(entry.sku) && !is_other_product(product_of(entry.sku, about_).second, entry);
    if (is_free && !(stock && stock->on_sale)) return {};
    read.adjustments.push_back({read.number, "", "", "sku_duplicate",
                                "another variant has the SKU " + entry.sku + ", so this one gets " + alternative});
    entry.sku = alternative;
    return {};
  }

  /// Applies the rules for an exported variant that depend on whether the shop has it already.
  result<void> compare_with_shop(sheets::line_read& read, const product::state& known) const {
    auto& entry = read.row.entry;
    if (known.id.empty()) {
      if (read.exported->lacks_parent) read.row.draft = true;  // its parent may be private
      if (read.exported->lacks_name) {
        entry.name = entry.sku;
        read.row.draft = true;
        read.adjustments.push_back({read.number, "", "", "made_draft", "imported as a draft, because it has no name"});
      }
      if (entry.category) return {};
      entry.category = "Uncategorized";
      read.adjustments.push_back({read.number, "", "", "category_missing", "gets the category Uncategorized"});
      return {};
    }
    if (!at_.assumed_currency.empty() && known.price.currency != at_.assumed_currency)
      return failure(error_kind::invalid, "currency_missing",
                     "the product is priced in " + known.price.currency + ": specify the currency of the file");
    return {};
  }

  void report_kept_stock(sheets::line_read& read) const {
    const auto& entry = read.row.entry;
    const auto stock = commerce::find_stock(about_, entry.sku).value_or(commerce::stock_view::stock_row{});
    const bool untracked = read.exported || entry.tracking ? entry.tracking == "untracked" : stock.untracked;
    if (untracked != stock.untracked || (!untracked && read.row.has_count && stock.available != entry.initial_stock))
      read.adjustments.push_back({read.number, "", "", "stock_kept",
                                  "only a stock import changes the stock of an existing product, which is " +
                                      (stock.untracked ? "untracked" : std::to_string(stock.available))});
  }

  /// For a stock import. The line has no product ID if there is nothing to change.
  result<line> judged_count(sheets::line_read& read) {
    if (read.exported) BV_TRY(choose_sku(read));
    const auto& entry = read.row.entry;
    const auto stock = commerce::find_stock(about_, entry.sku);
    if (!stock || !stock->on_sale)
      return failure(error_kind::invalid, "product_unknown", "the catalogue has no such SKU; import the product first",
                     "sku");
    if (!mark_read(entry.sku)) return failure(error_kind::invalid, "sku_twice", "an earlier line has this SKU", "sku");
    line made{{}, {.sku = entry.sku, .initial_stock = entry.initial_stock}};
    BV_TRY(validate(made.entry));
    if (!read.row.has_count || stock->untracked) {
      read.adjustments.push_back({read.number, "", "", "stock_kept",
                                  stock->untracked ? "the product's stock is untracked" : "the line has no quantity"});
    } else {
      made.product_id = stock->product_id;
    }
    ++(!made.product_id.empty() && stock->available != entry.initial_stock ? counts_.counted : counts_.unchanged);
    return made;
  }

  result<line> judged(sheets::line_read& read) {
    if (read.exported) BV_TRY(choose_sku(read));
    const auto [id, known] = product_of(read.row.entry.sku, about_);
    if (read.exported) BV_TRY(compare_with_shop(read, known));
    if (!known.id.empty()) report_kept_stock(read);
    BV_TRY(check_entry(read.row.entry, known));
    if (!mark_read(read.row.entry.sku))
      return failure(error_kind::invalid, "sku_twice", "an earlier line has this SKU", "sku");
    line made{id, entry_of(std::move(read.row), known)};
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
  const place& at_;
  const runtime::context& about_;
  counts counts_;
  std::set<std::uint64_t> skus_;
  std::vector<fault> faults_, adjustments_;
  keyed_list<picture_link, &picture_link::id> pictures_;
  std::vector<batch_made> batches_;
  std::size_t batch_bytes_ = 0;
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
  // A variant of an export has two hashes.
  if (now.skus.size() > skus_max)
    return malformed(
        "file_unreadable",
        "the file has more than " + std::to_string(now.source ? skus_max / 2 : skus_max) + " products; split it");
  if (now.parents_size_bytes > parents_bytes_max)
    return malformed("file_unreadable", "the variable products of the file have more than 16 MiB of text; split it");
  if (now.open_batches.size() >= open_batches_max)
    return runtime::for_now(rejected("import_busy", "too many products are still being imported; retry shortly"));
  return {};
}

decision begin_import(const state& now, const begin& file) {
  if (now.status != status::none && file == now.file) return std::vector<event>{};
  if (now.status != status::none) return rejected("import_exists", "another import already has this id");
  BV_TRY(sheets::check_settings(file));
  return std::vector<event>{begun{file}};
}

decision on(const state& now, const begin& file, const runtime::context&) {
  if (file.stock) return malformed("setting_invalid", "a stock import needs inventory:write; use beginStock", "stock");
  return begin_import(now, file);
}

decision on(const state& now, const begin_stock& cmd, const runtime::context& ctx) {
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  auto file = cmd.file;
  file.stock = true;
  file.pictures = false;
  return begin_import(now, file);
}

decision on(const state& now, const append& chunk, const runtime::context& about) {
  if (now.status == status::none) return runtime::for_now(unknown("import_unknown", "there is no such import"));
  const auto end = chunk.offset + chunk.content.size();
  if (end <= now.received_bytes) return std::vector<event>{};
  BV_TRY(check_chunk(now, chunk));
  auto at = now.place;
  sheets::export_context context{.now = about.now, .earlier_parents = &now.parents};
  if (!now.file.currency) context.shop_currency = usual_currency(about);
  BV_ASSIGN(auto lines, sheets::read_chunk(at, chunk.content, end == now.file.size_bytes, now.file, context));
  judge all(now, at, about);
  for (auto& one : lines) all.take(std::move(one));
  return std::move(all).events(end, context.new_parents);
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
  if (!fact.place.source.empty()) now.source = fact.place.source;
  for (const auto& added_parent : fact.parents) {
    now.parents_size_bytes += encode(added_parent).size();
    now.parents.put(added_parent);
  }
  if (now.received_bytes < now.file.size_bytes) return;
  now.parents.clear();
  now.parents_size_bytes = 0;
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
