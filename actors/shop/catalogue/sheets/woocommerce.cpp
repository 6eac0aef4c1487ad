// WooCommerce's product CSV (WC_Product_CSV_Exporter). The exporter adds columns as it meets them, and writes rows in
// batches, so early rows can be shorter than the header.
//
// A row of the type `variable` is not sold itself. Its variations may come much later in the file, and refer to it by
// its SKU or as `id:123`. Every other row is a product of its own.

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/shop/catalogue/sheets/exports.hpp"
#include "actors/shop/catalogue/sheets/html_text.hpp"

namespace bv::catalogue::sheets {
namespace {

constexpr std::size_t woo_attributes_max = 100, attribute_value_length_max = 100, tax_class_length_max = 40;
constexpr std::array<std::pair<std::string_view, double>, 4> grams_per_weight_unit{
    {{"Weight (kg)", 1'000}, {"Weight (g)", 1}, {"Weight (lbs)", 453.59237}, {"Weight (oz)", 28.349523125}}};

struct woo_columns {
  column_index id, type, sku, name, published, catalog_visibility, summary, description, categories, images, parent;
  column_index regular_price, sale_price, sale_starts, sale_ends, tax_status, tax_class;
  column_index in_stock, stock, backorders, weight{};
  double grams_per_unit = 0;
  std::vector<std::pair<column_index, column_index>> attributes{};  ///< name and values
};

woo_columns find_woo_columns(export_header& header) {
  woo_columns columns{.id = header.use({"ID"}),
                      .type = header.use({"Type"}),
                      .sku = header.use({"SKU"}),
                      .name = header.use({"Name"}),
                      .published = header.use({"Published"}),
                      .catalog_visibility = header.use({"Visibility in catalog", "Visibility in catalogue"}),
                      .summary = header.use({"Short description"}),
                      .description = header.use({"Description"}),
                      .categories = header.use({"Categories"}),
                      .images = header.use({"Images"}),
                      .parent = header.use({"Parent"}),
                      .regular_price = header.use({"Regular price"}),
                      .sale_price = header.use({"Sale price"}),
                      .sale_starts = header.use({"Date sale price starts"}),
                      .sale_ends = header.use({"Date sale price ends"}),
                      .tax_status = header.use({"Tax status"}),
                      .tax_class = header.use({"Tax class"}),
                      .in_stock = header.use({"In stock?"}),
                      .stock = header.use({"Stock"}),
                      .backorders = header.use({"Backorders allowed?"})};
  for (const auto& [heading, grams] : grams_per_weight_unit) {
    if (columns.weight) break;
    columns.weight = header.use({heading});
    columns.grams_per_unit = grams;
  }
  for (std::size_t number = 1; number <= woo_attributes_max; ++number) {
    const auto attribute = "Attribute " + std::to_string(number);
    if (const auto name = header.use({attribute + " name"}))
      columns.attributes.emplace_back(name, header.use({attribute + " value(s)"}));
  }
  return columns;
}

/// Lists are separated by commas. A comma within a value has a backslash before it.
std::vector<std::string> split_woo_list(std::string_view list) {
  std::vector<std::string> values(1);
  for (; !list.empty(); list.remove_prefix(1)) {
    const bool escaped = list.starts_with("\\,");
    if (escaped) list.remove_prefix(1);
    if (list.front() == ',' && !escaped)
      values.emplace_back();
    else
      values.back() += list.front();
  }
  for (auto& value : values) value = std::string(trimmed_cell(value));
  std::erase(values, "");
  return values;
}

/// In a description, `\n` is a line break and `\\n` is a literal `\n`.
std::string with_line_breaks(std::string_view cell) {
  std::string text;
  while (!cell.empty()) {
    const bool literal = cell.starts_with("\\\\n"), line_break = cell.starts_with("\\n");
    // The exporter escapes only the line feed of a CR LF, and the reader has turned the CR into a line feed.
    if (!cell.starts_with("\n\\n")) text += literal ? "\\n" : line_break ? "\n" : cell.substr(0, 1);
    cell.remove_prefix(literal ? 3 : line_break ? 2 : 1);
  }
  return text;
}

/// WordPress stores the `&` of a name as `&amp;`.
std::string without_entities(std::string_view name) {
  if (name.find('&') == name.npos) return std::string(name);
  std::string html;
  for (const char c : name) html += c == '<' ? std::string("&lt;") : std::string(1, c);
  return html_to_text(html, false);
}

std::string woo_list_as_text(std::string_view list) {
  std::string text;
  for (const auto& value : split_woo_list(list)) text.append(text.empty() ? "" : ", ").append(without_entities(value));
  return text;
}

class woo_reader {
 public:
  woo_reader(export_header& header, const export_settings& settings, export_context& context)
      : columns_(find_woo_columns(header)), settings_(settings), context_(context) {}

  void read(export_row& row) {
    const auto types = split_woo_list(common::folded(row.cell(columns_.type)));
    const auto has_type = [&](std::string_view part) {
      return std::ranges::any_of(types, [&](const std::string& type) { return type.find(part) != type.npos; });
    };
    if (has_type("grouped"))
      return row.adjust(columns_.type, "row_skipped", "a grouped product only lists other products");
    if (has_type("variable")) return read_variable(row);
    // A variation has this flag for itself.
    const bool is_shipped = !has_type("virtual");
    if (has_type("variation")) return read_variation(row, is_shipped);

    const auto product = read_shared(row);
    read_product(row, product, is_shipped);
    for (const auto& [name, values] : columns_.attributes) {
      const auto attribute = row.option_name(name);
      if (attribute.empty()) continue;
      auto& attributes = row.details().attributes;
      if (!attributes) attributes.emplace();
      attributes->push_back(
          {attribute, row.single_line(values, woo_list_as_text(row.cell(values)), attribute_value_length_max)});
    }
    row.set_pictures(columns_.images, product.pictures, {});
    if (has_type("external"))
      row.set_draft(columns_.type, "it is sold on another site");
    else if (!types.empty() && !has_type("simple"))
      row.set_draft(columns_.type, "the shop has no products of this type");
  }

 private:
  /// The values that a variable product passes on, and that other rows have for themselves.
  product_import::parent read_shared(export_row& row) const {
    product_import::parent product;
    if (!row.cell(columns_.name).empty())
      product.name = row.single_line(columns_.name, without_entities(row.cell(columns_.name)), name_length_max);
    if (columns_.summary || columns_.description) {
      auto html = with_line_breaks(row.cell(columns_.summary));
      const auto description = with_line_breaks(row.cell(columns_.description));
      if (description != html) html.append(html.empty() || description.empty() ? "" : "\n\n").append(description);
      product.description = row.description(columns_.description, html, true);
    }
    product.category = read_category(row);
    product.visibility = read_visibility(row);
    product.tax_class = read_tax_class(row);
    product.weight_grams = row.grams(columns_.weight, columns_.grams_per_unit);
    for (const auto& url : split_woo_list(row.cell(columns_.images)))
      row.add_picture(columns_.images, url, product.name.value_or(""), product.pictures);
    if (!settings_.imports_pictures && !row.cell(columns_.images).empty())
      row.adjust(columns_.images, "pictures_not_fetched", "pictures are downloaded only on request");
    return product;
  }

  std::optional<std::string> read_category(export_row& row) const {
    const auto paths = split_woo_list(row.cell(columns_.categories));
    if (paths.empty()) return std::nullopt;
    const auto deepest =
        std::ranges::max_element(paths, {}, [](const std::string& path) { return std::ranges::count(path, '>'); });
    auto category = row.single_line(columns_.categories, without_entities(*deepest), name_length_max);
    if (paths.size() > 1)
      row.adjust(columns_.categories, "category_chosen", "a product has one category; this one gets " + category);
    return category.empty() ? std::nullopt : std::optional(std::move(category));
  }

  product_import::visibility read_visibility(export_row& row) const {
    using product_import::visibility;
    if (common::folded(row.cell(columns_.catalog_visibility)) == "hidden") {
      row.set_draft(columns_.catalog_visibility, "it is hidden from the catalogue");
      return visibility::draft;
    }
    if (!columns_.published) return visibility::unstated;
    // 0 is private, -1 a draft, and 2 pending review.
    const auto status = read_number(row.cell(columns_.published), settings_.formats);
    const bool published = status ? *status == "1" : row.flag(columns_.published, true);
    return published ? visibility::published : visibility::draft;
  }

  std::optional<std::string> read_tax_class(export_row& row) const {
    const auto status = common::folded(row.cell(columns_.tax_status));
    if (status == "none" || status == "shipping") {
      row.adjust(columns_.tax_status, "tax_class", "gets the tax class tax-free, which is not taxed");
      return std::string(tax_free_class);
    }
    const auto name = common::folded(row.cell(columns_.tax_class));
    if (!columns_.tax_class || name == "parent") return std::nullopt;
    if (name.empty() || name == "standard") return "";
    auto tax_class = identifier_from(name, tax_class_length_max);
    row.adjust(columns_.tax_class, "tax_class", "gets the tax class " + tax_class + "; give that class a rate");
    return tax_class;
  }

  bool allows_backorders(export_row& row) const {
    return common::folded(row.cell(columns_.backorders)) == "notify" || row.flag(columns_.backorders, false);
  }

  void read_variable(export_row& row) {
    auto product = read_shared(row);
    const auto sku = row.cell(columns_.sku), id = row.cell(columns_.id);
    const auto reference = sku.empty() ? "id:" + std::string(id) : std::string(sku);
    product.key = parent_key(reference);
    product.family = family_of(row, columns_.sku, reference);
    product.shared_stock = common::beginning_of(row.cell(columns_.stock), option_name_length_max);
    product.backorders = allows_backorders(row);
    // Without a family it stands for an invalid row, whose variations must not be imported with partial values.
    if (!row.is_valid()) product = {.key = parent_key(reference)};
    // Variations may also refer to it by ID. That entry has no values, and its name is the key of the real one.
    if (!sku.empty() && !id.empty())
      context_.new_parents.put({.key = parent_key("id:" + std::string(id)), .name = product.key});
    context_.new_parents.put(std::move(product));
  }

  static std::string family_of(export_row& row, column_index column, std::string_view reference) {
    return reference.starts_with("id:") ? identifier_from("wc-" + std::string(reference.substr(3)))
                                        : row.family(column, reference);
  }

  [[nodiscard]] const product_import::parent* find_parent(std::string_view reference) const {
    const auto with_key = [&](const std::string& key) -> const product_import::parent* {
      if (const auto* const parent = context_.new_parents.find(key)) return parent;
      return context_.earlier_parents ? context_.earlier_parents->find(key) : nullptr;
    };
    const auto* const found = with_key(parent_key(reference));
    return found && !found->family && found->name ? with_key(*found->name) : found;
  }

  void read_variation(export_row& row, bool is_shipped) const {
    const auto reference = row.cell(columns_.parent);
    const auto own = read_shared(row);
    auto product = own;
    const auto* const parent = find_parent(reference);
    if (parent && !parent->family)
      row.reject(columns_.parent, {error_kind::invalid, "product_incomplete", "the row of its parent is invalid"});
    if (parent) {
      product = *parent;
      if (!own.description.value_or("").empty()) product.description = own.description;
      if (own.visibility == product_import::visibility::draft) product.visibility = own.visibility;
      if (own.tax_class && product.tax_class != tax_free_class) product.tax_class = own.tax_class;
      if (own.weight_grams > 0) product.weight_grams = own.weight_grams;
    } else {
      if (!reference.empty()) product.family = family_of(row, columns_.parent, reference);
      if (product.description == "") product.description.reset();
      row.adjust(columns_.parent, "parent_missing",
                 "no valid row above is its parent, so it inherits nothing and a new product becomes a draft");
      if (product.visibility == product_import::visibility::published)
        product.visibility = product_import::visibility::unstated;
    }
    read_product(row, product, is_shipped);
    if (!parent) row.set_lacks_parent();
    for (const auto& [name, values] : columns_.attributes) {
      const auto option = row.option_name(name);
      if (option.empty()) continue;
      row.add_option(values, option, woo_list_as_text(row.cell(values)));
      if (row.cell(values).empty())
        row.adjust(values, "option_omitted", "the variation stands for any " + option + ", which buyers cannot choose");
    }
    row.set_pictures(columns_.images, own.pictures, product.pictures);
  }

  void read_product(export_row& row, const product_import::parent& product, bool is_shipped) const {
    row.inherit(product);
    if (columns_.name && !product.name) row.set_lacks_name();
    if (columns_.type) row.details().shipping = {is_shipped};
    std::string identity(row.cell(columns_.id));
    if (identity.empty()) {
      identity = row.cell(columns_.name);
      for (const auto& [name, values] : columns_.attributes) identity.append(" ").append(row.cell(values));
    }
    if (trimmed_cell(identity).empty() && row.cell(columns_.sku).empty())
      row.reject(columns_.sku, {error_kind::invalid, "sku_missing", "the row has no SKU, ID or name"});
    row.set_sku(columns_.sku, identity, "wc " + identity);
    read_prices(row);
    read_stock(row, product);
    if (columns_.weight) row.details().weight = {product.weight_grams};
  }

  /// Nothing for an empty or invalid cell. The file does not name the site's time zone, so the default is UTC.
  std::optional<timestamp> read_sale_date(export_row& row, column_index column) const {
    if (row.cell(column).empty()) return std::nullopt;
    auto formats = settings_.formats;
    if (formats.time_zone.empty()) formats.time_zone = "UTC";
    return row.value_or_reject(column, read_moment(row.cell(column), formats));
  }

  void read_prices(export_row& row) const {
    const auto regular = row.amount(columns_.regular_price), sale = row.amount(columns_.sale_price);
    const auto reason = sale ? why_sale_is_off(row, *sale, regular) : "";
    if (!reason.empty()) row.adjust(columns_.sale_price, "price_ignored", reason);
    if (!sale || !reason.empty()) return row.set_price(columns_.regular_price, regular, std::nullopt);
    row.set_price(columns_.sale_price, sale, regular);
    if (!row.cell(columns_.sale_ends).empty())
      row.adjust(columns_.sale_ends, "sale_end_ignored",
                 "the sale price does not end by itself; reset it on this date");
  }

  /// Empty if WooCommerce charges the sale price now.
  std::string why_sale_is_off(export_row& row, const common::money& sale,
                              const std::optional<common::money>& regular) const {
    const auto starts = read_sale_date(row, columns_.sale_starts);
    auto ends = read_sale_date(row, columns_.sale_ends);
    // A sale includes its last day.
    if (ends && row.cell(columns_.sale_ends).find(':') == std::string_view::npos) ends = *ends + std::chrono::days{1};
    if (regular && sale.minor >= regular->minor) return "the sale price is not below the regular price";
    if (starts && context_.now < *starts) return "the sale has not started; schedule it in the shop";
    if (ends && *ends <= context_.now) return "the sale has ended";
    return "";
  }

  void read_stock(export_row& row, const product_import::parent& product) const {
    const auto stock = common::folded(row.cell(columns_.stock)), status = common::folded(row.cell(columns_.in_stock));
    if (stock == "parent" || (stock.empty() && !product.shared_stock.empty())) {
      if (product.backorders) return row.set_untracked(columns_.stock, "its parent allows backorders");
      // To give the shared count to each variation would sell the same units several times.
      return row.adjust(columns_.stock, "stock_missing",
                        "variants cannot share their parent's stock" +
                            (product.shared_stock.empty() ? "" : " of " + product.shared_stock) +
                            ", so a new product starts with 0 units");
    }
    row.set_count(columns_.stock);
    if (!stock.empty()) {
      if (allows_backorders(row)) row.set_untracked(columns_.backorders, "it allows backorders");
    } else if (!columns_.stock) {
      row.adjust(columns_.stock, "stock_missing", "the file has no quantity, so a new product starts with 0 units");
    } else if (status == "backorder" || row.flag(columns_.in_stock, true)) {
      row.set_untracked(columns_.stock, "WooCommerce does not count its stock");
    }
  }

  const woo_columns columns_;
  const export_settings& settings_;
  export_context& context_;
};

}  // namespace

std::vector<line_read> read_woocommerce(export_header& header, const export_settings& settings,
                                        const std::vector<csv_row>& rows, export_context& context) {
  woo_reader reader(header, settings, context);
  std::vector<line_read> lines;
  for (const auto& cells : rows) {
    export_row row(cells, settings);
    if (row.is_valid()) reader.read(row);
    lines.push_back(std::move(row).take());
  }
  return lines;
}

}  // namespace bv::catalogue::sheets
