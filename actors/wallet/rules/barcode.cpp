// Who pays a barcode is settled by whoever claims it first; what it costs was settled when it was made.

#include "actors/wallet/contracts/barcode.hpp"

#include <bit>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <chrono>

#include "actors/wallet/payments.hpp"
#include "actors/wallet/views/accounts.hpp"
#include "actors/wallet/views/barcodes.hpp"

namespace bv::payments::barcode {
namespace {

using common::money;

using decision = result<std::vector<event>>;

constexpr std::size_t seal_size = 20;

result<void> require_made(const state& now, const runtime::context& about) {
  if (now.status != status::unmade) return {};
  return unknown("barcode_unknown", "there is no barcode " + std::string(about.self.id()));
}

result<void> require_owner(const std::string& owner, const runtime::context& about, const std::string& what) {
  if (about.principal.empty() || about.principal == owner) return {};
  return forbidden("not_owner", what + " belongs to " + owner + ", not to the caller");
}

bool over(const state& now, const runtime::context& about) {
  return now.expires_at.ns != 0 && about.now >= now.expires_at;
}

/// Nobody can guess it who can't guess both: what the edge drew
/// (or derived from what its client sent), and what the node drew.
std::string seal_of(std::string_view drawn_by_edge, std::uint64_t drawn_by_node) {
  constexpr std::string_view digits = "0123456789ABCDEF", lower_digits = "0123456789abcdef";
  std::string seal;
  for (std::size_t i = 0; i < seal_size; ++i, drawn_by_node = std::rotr(drawn_by_node, 4))
    seal += digits[lower_digits.find(drawn_by_edge[i]) ^ (drawn_by_node & 15)];
  return seal;
}

result<money> asked_amount(const create& wish, const std::string& currency) {
  const auto amount = wish.amount.value_or(money{0, currency});
  BV_TRY(common::require_same_currency(money{0, currency}, amount));
  if (wish.amount && amount.minor <= 0)
    return malformed("amount_not_positive", "the amount must be positive; omit it to let the payer choose",
                     "amount.minor");
  if (amount.minor > transfer_max)
    return malformed("amount_too_large", "one transfer moves at most " + to_text(money{transfer_max, currency}),
                     "amount.minor");
  return amount;
}

decision on(const state& now, const create& wish, const runtime::context& about) {
  const std::string number(about.self.id());
  if (!is_ean13(number))
    return malformed("barcode_number_invalid", "a barcode's id must be 13 digits, the last of which is a check digit",
                     "id");
  if (now.status != status::unmade)
    return rejected("barcode_exists", "a barcode already exists with the number " + number);
  const auto paid = find_account(about, wish.account);
  if (!paid) return unknown("account_unknown", "there is no account " + wish.account, "account");
  BV_TRY(require_owner(paid->owner, about, "account " + paid->id));
  BV_ASSIGN(auto amount, asked_amount(wish, paid->currency));
  const auto until = wish.seconds == 0 ? timestamp{} : about.now + std::chrono::seconds(wish.seconds);
  auto code = barcode_text(number, amount, until, seal_of(wish.seal, about.random));
  return std::vector<event>{created{number, paid->id, paid->owner, std::move(amount), wish.memo.value_or(""), wish.once,
                                    until, std::move(code), about.now}};
}

decision on(const state& now, const withdraw&, const runtime::context& about) {
  BV_TRY(require_made(now, about));
  BV_TRY(require_owner(now.owner, about, "barcode " + now.id));
  if (now.status == status::claimed)
    return rejected("barcode_in_use", "payment " + now.payment_id + " is using this barcode");
  if (now.status != status::live) return std::vector<event>{};
  return std::vector<event>{gone{about.now}};
}

decision on(const state& now, const claim& wish, const runtime::context& about) {
  BV_TRY(require_made(now, about));
  if (now.payment_id == wish.payment_id) return std::vector<event>{};
  if (now.status == status::withdrawn) return rejected("barcode_withdrawn", "barcode " + now.id + " was withdrawn");
  if (now.status != status::live && !mutated("ticket-paid-by-two"))
    return rejected("barcode_used", "barcode " + now.id + " is single-use and has already been paid");
  if (over(now, about))
    return rejected("barcode_expired", "barcode " + now.id + " expired at " + to_rfc3339(now.expires_at));
  if (!now.once) return std::vector<event>{};
  return std::vector<event>{claimed{wish.payment_id, about.now}};
}

bool has_it(const state& now, const std::string& payment_id) {
  return now.status == status::claimed && now.payment_id == payment_id;
}

decision on(const state& now, const release& wish, const runtime::context& about) {
  if (!has_it(now, wish.payment_id)) return std::vector<event>{};
  return std::vector<event>{released{wish.payment_id, about.now}};
}
decision on(const state& now, const complete& wish, const runtime::context& about) {
  if (!has_it(now, wish.payment_id)) return std::vector<event>{};
  return std::vector<event>{used{wish.payment_id, about.now}};
}

void apply(state& now, const created& fact) {
  now = {.id = fact.id,
         .account = fact.account,
         .owner = fact.owner,
         .amount = fact.amount,
         .memo = fact.memo,
         .once = fact.once,
         .expires_at = fact.expires_at,
         .status = status::live,
         .code = fact.code,
         .payment_id = {},
         .created_at = fact.at};
}
void apply(state& now, const claimed& fact) { now.status = status::claimed, now.payment_id = fact.payment_id; }
void apply(state& now, const released&) { now.status = status::live, now.payment_id.clear(); }
void apply(state& now, const used&) { now.status = status::used; }
void apply(state& now, const gone&) { now.status = status::withdrawn; }

}  // namespace

decision decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& fact) { apply(now, fact); }, happened);
}

}  // namespace bv::payments::barcode

std::unique_ptr<bv::runtime::aggregate_type> bv::payments::make_barcode() {
  return std::make_unique<runtime::typed_aggregate<barcode::contract>>();
}
