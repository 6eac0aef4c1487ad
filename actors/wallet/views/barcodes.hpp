#pragma once

#include <bitvelocity/aggregate.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "actors/wallet/contracts/barcode_view.hpp"

namespace bv::payments {

/// What a QR code says: `BV1.number.amount.until.seal`.
std::string barcode_text(std::string_view number, const common::money& amount, timestamp expires_at,
                         std::string_view seal);

/// What a Code 128 says: 24 digits, which are narrow enough for a receipt of 58 mm. Eleven are the number's,
/// but for the first and the last, which follow from the others; thirteen stand for the seal. Whoever has
/// not seen the code guesses one of 10^24 (79 bits), who knows the number one of 10^13 (43 bits), with a
/// refused payment for each try. Of a number that is not of the range for own use it is the long text.
std::string short_barcode_text(const barcode_view::barcode_row& of);

/// What is read from a barcode without what scanners add or change: line ends, tabs and
/// spaces around it, the symbology ahead of it ("]C1"), and letters in the other case.
std::string plain_scan(std::string_view scanned);

/// The number in what a scanner read, which may be that of an EAN-13, also with the zero ahead that
/// makes it a GTIN-14, or without the one that makes a UPC-A an EAN-13. Error `barcode_malformed`.
result<std::string> barcode_number(std::string_view scanned);

/// Whether a barcode says so, in one of its symbologies. One for a single
/// payment is known by its seal: its number alone can be counted up to.
bool barcode_says(const barcode_view::barcode_row& of, std::string_view scanned);

/// What is known of a barcode; nothing if there is none of that number, as far as this node has heard.
std::optional<barcode_view::barcode_row> find_barcode(const runtime::context& about, std::string_view number);

/// A barcode as a picture. Error `symbology_unfit` if the text can't be said in it.
result<barcode_view::picture> draw_barcode(const barcode_view::barcode_row& of, barcode_view::symbology as,
                                           barcode_view::picture_format format);

}  // namespace bv::payments
