#pragma once

#include <cstdint>
#include <vector>

#include "actors/domains/catalogue/contracts/product_import.hpp"
#include "actors/domains/catalogue/sheets/columns.hpp"

/// Reads a file of products that comes in chunks. All that it remembers between two of them is a `place`, so it makes
/// no difference where they end, nor whether the node was restarted between them.
namespace bv::catalogue::sheets {

/// Of one chunk: an actor reads it, and others wait meanwhile.
inline constexpr std::size_t chunk_bytes_max = 65'536;
inline constexpr std::ptrdiff_t chunk_lines_max = 2'000;

/// The chunk that the rest of a file begins with.
bytes_view next_chunk(bytes_view rest);

struct line_read {
  std::uint32_t number = 0;
  row_read row;
  std::optional<error> fault;  ///< its context is the column's heading
};

/// Error: `setting_invalid`.
result<void> check_settings(const product_import::begin& file);

/// The lines that the chunk completes; `at` moves behind them. Error: `file_unreadable`.
result<std::vector<line_read>> read_chunk(product_import::place& at, bytes_view chunk, bool last,
                                          const product_import::begin& file);

/// Adds a chunk to what is `unread`, as UTF-8. The encoding is that of the byte-order mark, else the one that `at` has,
/// else UTF-8 if the first chunk that is not ASCII reads as that, else `legacy`. Error: `file_unreadable`.
result<void> decode_chunk(product_import::place& at, bytes_view chunk, bool last, const std::string& legacy);

bool is_encoding(const std::string& name);

}  // namespace bv::catalogue::sheets
