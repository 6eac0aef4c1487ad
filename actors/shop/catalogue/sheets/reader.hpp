#pragma once

#include <cstdint>
#include <vector>

#include "actors/shop/catalogue/contracts/product_import.hpp"
#include "actors/shop/catalogue/sheets/columns.hpp"

/// Reads a file of products that comes in chunks. All that it remembers between two of them is a `place`, so it makes
/// no difference where they end, nor whether the node was restarted between them.
namespace bv::catalogue::sheets {

/// Of one chunk: an actor reads it, and others wait meanwhile.
inline constexpr std::size_t chunk_bytes_max = 65'536;
inline constexpr std::ptrdiff_t chunk_lines_max = 2'000;

/// The chunk that the rest of a file begins with.
bytes_view next_chunk(bytes_view rest);

/// What only a variant of a Shopify or WooCommerce export has.
struct exported_variant {
  std::string alternative_sku;  ///< applies if another product has its SKU; the same in every import
  bool lacks_name = false;      ///< the file has names, and this one is empty
  bool lacks_parent = false;    ///< the row of its variable product is missing or unreadable
  std::vector<product_import::picture_link> pictures;
};

struct line_read {
  std::uint32_t number = 0;
  row_read row;
  std::optional<error> fault;  ///< its context is the column's heading
  bool has_product = true;     ///< false for a row that only has a picture or shared values
  std::optional<exported_variant> exported;
  std::vector<product_import::fault> adjustments;  ///< without their SKU
};

using parent_list = keyed_list<product_import::parent, &product_import::parent::key>;

/// What reading an export depends on besides the file.
struct export_context {
  timestamp now;                      ///< decides whether a sale is running
  std::string shop_currency = "USD";  ///< applies if the import names none
  const parent_list* earlier_parents = nullptr;
  parent_list new_parents;  ///< those of this chunk, which the caller keeps for later chunks
};

/// Error `cells_miscounted`: a separator in a text has moved the cells after it, or the line is cut off.
result<void> check_cell_count(const std::vector<std::string>& cells, const std::vector<std::string>& headings);

/// Error: `setting_invalid`.
result<void> check_settings(const product_import::begin& file);

/// The lines that the chunk completes; `at` moves behind them. Error: `file_unreadable`.
result<std::vector<line_read>> read_chunk(product_import::place& at, bytes_view chunk, bool last,
                                          const product_import::begin& file, export_context& context);
/// The same for a file that depends on nothing else.
inline result<std::vector<line_read>> read_chunk(product_import::place& at, bytes_view chunk, bool last,
                                                 const product_import::begin& file) {
  export_context context;
  return read_chunk(at, chunk, last, file, context);
}

/// Adds a chunk to what is `unread`, as UTF-8. The encoding is that of the byte-order mark, else the one that `at` has,
/// else UTF-8 if the first chunk that is not ASCII reads as that, else `legacy`. Error: `file_unreadable`.
result<void> decode_chunk(product_import::place& at, bytes_view chunk, bool last, const std::string& legacy);

bool is_encoding(const std::string& name);

}  // namespace bv::catalogue::sheets
