// Barcodes as those who pay them know them:   b/<tenant>/<number>   the row

#include "actors/wallet/views/barcodes.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/wallet/contracts/barcode.hpp"
#include "actors/wallet/payments.hpp"

namespace bv::payments {
namespace {

using barcode_view::barcode_row;

constexpr std::string_view barcodes_name = "barcodes";
constexpr std::string_view mark = "BV1.";
constexpr std::size_t number_digits = 11;  ///< of a number for own use, without its first and its check digit
constexpr std::size_t short_size = 24, gtin14_size = 14, upc_a_size = 12;

bytes barcode_key(std::string_view tenant, std::string_view number) {
  bytes key("b/");
  key.append(tenant).append("/").append(number);
  return key;
}

class barcodes_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(barcodes_name); }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override { return {{"barcode"}}; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    barcode::event happened;
    BV_TRY(barcode::contract::decode(logged.payload, happened));
    auto key = barcode_key(logged.entity.tenant(), logged.entity.id());
    barcode_row row;
    if (const auto* fact = std::get_if<barcode::created>(&happened)) {
      row = {fact->id,   fact->account,    fact->owner,           fact->amount, fact->memo,
             fact->once, fact->expires_at, barcode::status::live, fact->code};
    } else {
      BV_ASSIGN(const auto stored, rows.get(key));
      if (!stored) return {};
      BV_TRY(decode(*stored, row));
    }
    if (std::holds_alternative<barcode::claimed>(happened)) row.status = barcode::status::claimed;
    if (std::holds_alternative<barcode::released>(happened)) row.status = barcode::status::live;
    if (std::holds_alternative<barcode::used>(happened)) row.status = barcode::status::used;
    if (std::holds_alternative<barcode::gone>(happened)) row.status = barcode::status::withdrawn;
    rows.put(std::move(key), encode(row));
    return {};
  }
};

result<barcode_view::picture> answer_picture(const barcode_view::barcode_picture& query, const runtime::asking& from,
                                             std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto stored, view.get(barcode_key(tenant, query.id)));
  if (!stored) return common::unknown("barcode_unknown", "there is no barcode " + query.id, "id");
  barcode_row row;
  BV_TRY(decode(*stored, row));
  if (!from.principal.empty() && from.principal != row.owner && !from.has_scope("barcode:read:any"))
    return failure(error_kind::forbidden, "not_owner", "barcode " + row.id + " belongs to another user");
  return draw_barcode(row, query.symbology, query.format);
}

}  // namespace

std::string barcode_text(std::string_view number, const common::money& amount, timestamp expires_at,
                         std::string_view seal) {
  std::string text(mark);
  text.append(number).append(".").append(std::to_string(amount.minor)).append(amount.currency).append(".");
  return text.append(std::to_string(expires_at.ns / 1'000'000'000)).append(".").append(seal);
}

std::string short_barcode_text(const barcode_row& of) {
  if (!of.id.starts_with('2')) return of.code;
  // The remainder of 80 bits is as good as evenly spread.
  constexpr std::uint64_t seals = 10'000'000'000'000;
  std::uint64_t seal = 0;
  for (const char digit : std::string_view(of.code).substr(of.code.rfind('.') + 1))
    seal = (seal * 16 + static_cast<std::uint64_t>(digit <= '9' ? digit - '0' : digit - 'A' + 10)) % seals;
  const auto digits = std::to_string(seals + seal);
  return of.id.substr(1, number_digits) + digits.substr(1);
}

std::string plain_scan(std::string_view scanned) {
  constexpr std::size_t symbology_size = 3;  // of AIM's identifiers (ISO/IEC 15424)
  const auto around = [](char c) { return static_cast<unsigned char>(c) <= ' '; };
  while (!scanned.empty() && around(scanned.front())) scanned.remove_prefix(1);
  while (!scanned.empty() && around(scanned.back())) scanned.remove_suffix(1);
  if (scanned.starts_with(']')) scanned.remove_prefix(std::min(symbology_size, scanned.size()));
  std::string plain(scanned);
  std::ranges::transform(plain, plain.begin(),
                         [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; });
  return plain;
}

result<std::string> barcode_number(std::string_view scanned) {
  auto text = plain_scan(scanned);
  if (text.starts_with(mark)) text = text.substr(mark.size(), text.find('.', mark.size()) - mark.size());
  const bool digits = std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
  if (digits && text.size() == short_size) return ean13_for(std::stoull(text.substr(0, number_digits)));
  if (text.size() == gtin14_size && text.front() == '0') text.erase(0, 1);
  if (text.size() == upc_a_size) text.insert(0, 1, '0');
  if (is_ean13(text)) return text;
  return common::malformed("barcode_malformed", "this is neither the text of a barcode nor its number of 13 digits",
                           "code");
}

bool barcode_says(const barcode_row& of, std::string_view scanned) {
  const auto text = plain_scan(scanned);
  if (text == of.code || text == short_barcode_text(of)) return true;
  return !of.once && text.size() <= gtin14_size && barcode_number(text) == of.id;
}

std::optional<barcode_row> find_barcode(const runtime::context& about, std::string_view number) {
  return about.find<barcode_row>(barcodes_name, barcode_key(about.self.tenant(), number));
}

std::unique_ptr<runtime::projection> make_barcodes() { return std::make_unique<barcodes_projection>(); }

std::unique_ptr<runtime::query_handler> make_barcode_picture(view_handle barcodes) {
  return std::make_unique<common::query_of<barcode_view::barcode_picture, barcode_view::picture>>(std::move(barcodes),
                                                                                                  answer_picture);
}

}  // namespace bv::payments
