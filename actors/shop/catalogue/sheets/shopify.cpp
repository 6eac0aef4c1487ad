// Shopify's product CSV, with its older and its current column names.
//
// Consecutive rows with one handle are a product. Its first row has the title, the description and the names of the
// options. Each row may have a variant, a picture of the product, or both. Pictures often follow the last variant, so
// the first rows of a product are read together, even if a chunk ends between them.

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/strings.hpp>
#include <span>

#include "actors/shop/catalogue/sheets/exports.hpp"

namespace bv::catalogue::sheets {
namespace {

constexpr std::size_t shopify_options = 3;
/// The pictures of a product are taken from its first rows, up to this size. That is more than 100 typical rows.
constexpr std::size_t first_rows_size_bytes_max = std::size_t{128} << 10, stored_cell_overhead_bytes = 16;

struct shopify_columns {
  column_index handle, title, body, type, taxonomy, published, status, gift_card;
  column_index sku, price, compare_at, grams, tracker, quantity, policy, taxable, requires_shipping;
  column_index image, image_text{}, variant_image;
  std::array<column_index, shopify_options> option_names{}, option_values{};
};

shopify_columns find_shopify_columns(export_header& header, bool with_pictures) {
  shopify_columns columns{
      .handle = header.use({"Handle", "URL handle"}),
      .title = header.use({"Title"}),
      .body = header.use({"Body (HTML)", "Description"}),
      .type = header.use({"Type", "Custom Product Type"}),
      .taxonomy = header.use({"Product Category", "Standardized Product Type"}),
      .published = header.use({"Published", "Published on online store"}),
      .status = header.use({"Status"}),
      .gift_card = header.use({"Gift Card"}),
      .sku = header.use({"Variant SKU", "SKU"}),
      .price = header.use({"Variant Price", "Price"}),
      .compare_at = header.use({"Variant Compare At Price", "Compare-at price"}),
      .grams = header.use({"Variant Grams", "Weight value (grams)"}),
      .tracker = header.use({"Variant Inventory Tracker", "Inventory tracker"}),
      .quantity = header.use({"Variant Inventory Qty", "Inventory quantity"}),
      .policy = header.use({"Variant Inventory Policy", "Continue selling when out of stock", "Inventory policy"}),
      .taxable = header.use({"Variant Taxable", "Charge tax"}),
      .requires_shipping = header.use({"Variant Requires Shipping", "Requires shipping"}),
      .image = header.use({"Image Src", "Product image URL"}),
      .variant_image = header.use({"Variant Image", "Variant image URL"})};
  if (with_pictures) columns.image_text = header.use({"Image Alt Text"});
  for (std::size_t i = 0; i < shopify_options; ++i) {
    const auto option = "Option" + std::to_string(i + 1);
    columns.option_names[i] = header.use({option + " Name"});
    columns.option_values[i] = header.use({option + " Value"});
  }
  return columns;
}

std::string_view option_value(const export_row& row, column_index column) {
  return common::folded(row.cell(column)) == "default title" ? std::string_view() : row.cell(column);
}

class shopify_reader {
 public:
  shopify_reader(export_header& header, const export_settings& settings)
      : columns_(find_shopify_columns(header, settings.imports_pictures)), settings_(settings) {}

  /// Shopify derives a missing handle from the title.
  [[nodiscard]] std::string_view handle_of(const csv_row& row) const {
    const export_row cells(row, settings_);
    return cells.cell(cells.cell(columns_.handle).empty() ? columns_.title : columns_.handle);
  }

  /// The number of first rows of the product that `rows` begins with; nothing if more of them may follow.
  [[nodiscard]] std::optional<std::size_t> count_first_rows(std::span<const csv_row> rows) const {
    const auto handle = handle_of(rows.front());
    std::size_t size_bytes = 0;
    for (std::size_t count = 0; count < rows.size(); ++count) {
      if (handle_of(rows[count]) != handle) return count;
      for (const auto& cell : rows[count].cells) size_bytes += cell.size() + stored_cell_overhead_bytes;
      if (size_bytes >= first_rows_size_bytes_max) return count + 1;
    }
    return std::nullopt;
  }

  /// Reads the values that the variants share. Faults and adjustments go to the first row.
  product_import::parent read_product(std::span<export_row> rows, std::string_view handle) const {
    auto& first = rows.front();
    product_import::parent product{.key = parent_key(handle)};
    if (!first.is_valid() || handle.empty()) return product;
    product.family = first.family(columns_.handle, handle);
    for (const auto column : columns_.option_names) product.option_names.push_back(first.option_name(column));
    for (auto& row : rows) {
      const auto text = row.cell(columns_.image_text);
      if (row.is_valid())
        row.add_picture(columns_.image, row.cell(columns_.image), text.empty() ? first.cell(columns_.title) : text,
                        product.pictures);
    }
    if (!settings_.imports_pictures && std::ranges::any_of(rows, [&](const export_row& row) {
          return !row.cell(columns_.image).empty() || !row.cell(columns_.variant_image).empty();
        }))
      first.adjust(columns_.image, "pictures_not_fetched", "pictures are downloaded only on request");
    if (first.cell(columns_.title).empty()) return product;

    product.name = first.single_line(columns_.title, first.cell(columns_.title), name_length_max);
    if (columns_.body) product.description = first.description(columns_.body, first.cell(columns_.body), false);
    const auto category = first.cell(columns_.type).empty() ? columns_.taxonomy : columns_.type;
    if (!first.cell(category).empty())
      product.category = first.single_line(category, first.cell(category), name_length_max);
    product.visibility = read_visibility(first);
    // Variants must not be published with values that could not be read.
    return first.is_valid() ? product : product_import::parent{.key = product.key};
  }

  [[nodiscard]] bool has_variant(const export_row& row, bool is_first) const {
    const auto is_filled = [&](column_index column) { return !row.cell(column).empty(); };
    return is_filled(columns_.sku) || is_filled(columns_.price) ||
           std::ranges::any_of(columns_.option_values, is_filled) || (is_first && is_filled(columns_.title));
  }

  void read_variant(export_row& row, const product_import::parent& product, std::string_view handle) const {
    row.inherit(product);
    for (std::size_t i = 0; i < shopify_options; ++i) {
      const auto column = columns_.option_values[i];
      const auto value = option_value(row, column);
      if (value.empty()) continue;
      if (i < product.option_names.size() && !product.option_names[i].empty())
        row.add_option(column, product.option_names[i], value);
      else
        row.adjust(column, "option_omitted", "the product's first row does not name this option");
    }
    const auto [identity, generated] = name_shopify_variant(row, handle, columns_.option_values, columns_.sku);
    row.set_sku(columns_.sku, identity, generated);
    read_prices(row);
    read_stock(row);
    if (columns_.grams) row.details().weight = {row.grams(columns_.grams, 1)};
    if (columns_.requires_shipping) row.details().shipping = {row.flag(columns_.requires_shipping, true)};
    if (!row.flag(columns_.taxable, true)) {
      row.details().tax_class = tax_free_class;
      row.adjust(columns_.taxable, "tax_class", "gets the tax class tax-free, which is not taxed");
    }
    std::vector<product_import::picture_link> own;
    row.add_picture(columns_.variant_image, row.cell(columns_.variant_image), product.name.value_or(""), own);
    // The product's link to the same picture has the better alternative text.
    for (const auto& link : product.pictures)
      if (!own.empty() && link.id == own.front().id) own.front() = link;
    row.set_pictures(columns_.variant_image, std::move(own), product.pictures);
  }

 private:
  product_import::visibility read_visibility(export_row& row) const {
    using product_import::visibility;
    if (row.flag(columns_.gift_card, false)) {
      row.set_draft(columns_.gift_card, "the shop does not issue gift cards");
      return visibility::draft;
    }
    const auto status = common::folded(row.cell(columns_.status));
    const bool published = row.flag(columns_.published, true);
    if (!status.empty() && status != "active" && status != "draft")
      row.set_draft(columns_.status, "its status is " + std::string(common::beginning_of(status, 20)));
    if (!published || (!status.empty() && status != "active")) return visibility::draft;
    return columns_.published || columns_.status ? visibility::published : visibility::unstated;
  }

  void read_prices(export_row& row) const {
    const auto price = row.amount(columns_.price), previous = row.amount(columns_.compare_at);
    if (price && previous && previous->minor > 0 && previous->minor <= price->minor)
      row.adjust(columns_.compare_at, "price_ignored", "the compare-at price is not above the price");
    row.set_price(columns_.price, price, previous);
    if (!columns_.compare_at) row.details().compare_at_price.reset();
  }

  void read_stock(export_row& row) const {
    row.set_count(columns_.quantity);
    const auto policy = common::folded(row.cell(columns_.policy));
    const auto as_flag = read_yes_no(policy);
    if (!as_flag && !policy.empty() && policy != "continue" && policy != "deny")
      row.reject(columns_.policy, bad_cell("bad_yes_no", policy, "is neither deny nor continue").value());
    const bool continues = policy == "continue" || as_flag.value_or(false);
    if (columns_.tracker && row.cell(columns_.tracker).empty())
      row.set_untracked(columns_.tracker, "Shopify does not track its stock");
    else if (continues)
      row.set_untracked(columns_.policy, "Shopify sells it when it is out of stock");
    else if (row.cell(columns_.quantity).empty())
      row.adjust(columns_.quantity, "stock_missing", "the file has no quantity, so a new product starts with 0 units");
  }

  const shopify_columns columns_;
  const export_settings& settings_;
};

}  // namespace

std::pair<std::string, std::string> name_shopify_variant(const export_row& row, std::string_view handle,
                                                         std::span<const column_index> option_values,
                                                         column_index sku) {
  std::string identity(handle), generated(handle);
  for (const auto column : option_values)
    if (const auto value = option_value(row, column); !value.empty()) {
      identity.append("\n").append(value);
      generated.append(" ").append(value);
    }
  // A file without options tells its variants apart by SKU alone.
  if (identity == handle) identity.append("\n").append(row.cell(sku));
  return {std::move(identity), std::move(generated)};
}

std::vector<line_read> read_shopify(export_header& header, const export_settings& settings,
                                    const std::vector<csv_row>& rows, bool last, product_import::place& at) {
  const shopify_reader reader(header, settings);

  std::vector<line_read> lines;
  while (lines.size() < rows.size()) {
    const auto rest = std::span<const csv_row>(rows).subspan(lines.size());
    const auto handle = reader.handle_of(rest.front());
    const bool begins_product = !at.product || at.product->key != parent_key(handle);
    const auto count = begins_product ? reader.count_first_rows(rest) : 1;
    if (!count && !last) break;

    std::vector<export_row> group;
    for (const auto& row : rest.first(count.value_or(rest.size()))) group.emplace_back(row, settings);
    if (begins_product) at.product = reader.read_product(group, handle);
    for (auto& row : group) {
      if (row.is_valid() && reader.has_variant(row, begins_product && &row == group.data())) {
        if (handle.empty())
          row.reject({}, {error_kind::invalid, "product_incomplete", "the row has neither a handle nor a title"});
        reader.read_variant(row, *at.product, handle);
      }
      lines.push_back(std::move(row).take());
    }
  }
  if (last) at.product.reset();
  return lines;
}

}  // namespace bv::catalogue::sheets
