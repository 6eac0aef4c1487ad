// A checkout has no budget for a row of its own, so this read model appends lines to one hot row, the open page. A full
// page moves to its own row, and the oldest page is removed. Each node builds its index from the pages when a query
// needs it. Events are applied in causal order, so the pages are the same however the shards are read.
//
//   open         the open page, with the current `oldest` and `erasures`
//   p/<number>   a closed page
//   g/<person>   the guests that logged in to that account
//
// An entry is one line. No ID or SKU contains a space.
//
//   + <order> <customer> <sku>...   placed
//   $ <order>                       paid
//   - <order>                       cancelled, or refunded in full

#include "actors/shop/recommendations/views/order_log.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/accounts.hpp>
#include <bitvelocity/toolkit/contract.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <span>

#include "actors/shop/commerce/contracts/order.wire.hpp"

namespace bv::recommendations {
namespace {

using lists::former_guests;
using lists::log_page;

constexpr std::size_t basket_lines_max = 100, former_guests_max = 20;
constexpr char placed_mark = '+', paid_mark = '$', undone_mark = '-';
constexpr std::string_view open_key = "open";

std::string closed_key(std::uint64_t number) { return join_key({"p", sortable(number)}); }
std::string guests_key(std::string_view person) { return join_key({"g", person}); }

/// The key under which `bv::rows` and `bv::table` find a row.
bytes key_in_tenant(const runtime::logged_event& logged, std::string_view key) {
  bytes whole(logged.entity.tenant());
  whole.append(1, '/').append(key);
  return whole;
}

/// Reads the event in place. Decoding would also copy its bill and addresses.
result<void> append_basket(bytes_view payload, bytes& entries) {
  return schema::read_message(payload, [&](capnp::MessageReader& message) {
    const auto append = [&](capnp::Text::Reader text) { entries.append(1, ' ').append(text.begin(), text.size()); };
    const auto placed = message.getRoot<commerce::order::wire::Event>().getPlaced();
    append(placed.getCustomer());
    const auto lines = placed.getLines();
    for (unsigned i = 0; i < lines.size() && i < basket_lines_max; ++i) append(lines[i].getSku());
  });
}

/// Returns whether the customer had a basket in the page.
bool remove_baskets(log_page& page, std::string_view customer) {
  if (page.entries.find(customer) == bytes::npos) return false;
  bytes kept;
  for (const auto& line : split(page.entries, '\n'))
    if (line.front() != placed_mark || split(line, ' ').at(2) != customer) kept.append(line).append(1, '\n');
  page.entries.swap(kept);
  return page.entries.size() != kept.size();
}

class order_log final : public runtime::projection {
 public:
  explicit order_log(log_limits limits) : limits_(limits) {}

  std::string name() const override { return "bv_recommendations"; }
  std::uint32_t revision() const override { return 1; }
  std::vector<runtime::event_interest> interests() const override {
    namespace order = commerce::order;
    return {runtime::interest_in<order::contract, order::placed, order::paid, order::cancelled, order::refunded>(),
            runtime::interest_in<identity::person::contract, identity::person::guest_joined>(),
            runtime::interest_in<identity::issuer::contract, identity::issuer::key_destroyed>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& stored) const override {
    if (logged.entity.type() == "order") return append_entry(logged, stored);
    return logged.entity.type() == "bv_person" ? record_guest(logged, stored) : record_erasure(logged, stored);
  }

 private:
  static result<void> record_guest(const runtime::logged_event& logged, runtime::projection_rows& stored) {
    identity::person::event event;
    BV_TRY(identity::person::contract::decode(logged.payload, event));
    const auto& guest = std::get<identity::person::guest_joined>(event).guest;
    rows all(stored, logged.entity.tenant());
    return all.update<former_guests>(guests_key(logged.entity.id()), [&](former_guests& row) {
      std::erase(row.guests, guest);
      if (row.guests.size() == former_guests_max) row.guests.erase(row.guests.begin());
      row.guests.push_back(guest);
    });
  }

  result<void> append_entry(const runtime::logged_event& logged, runtime::projection_rows& stored) const {
    namespace order = commerce::order;
    const char mark = logged.ordinal == schema::ordinal_of<order::event, order::placed>() ? placed_mark
                      : logged.ordinal == schema::ordinal_of<order::event, order::paid>() ? paid_mark
                                                                                          : undone_mark;
    const auto key = key_in_tenant(logged, open_key);
    BV_ASSIGN(const auto edited, common::edit_row<log_page>(stored, key));
    auto& page = edited->value;
    page.entries.append(1, mark).append(1, ' ').append(logged.entity.id());
    if (mark == placed_mark) BV_TRY(append_basket(logged.payload, page.entries));
    page.entries.push_back('\n');
    if (page.entries.size() >= limits_.page_bytes) {
      rows all(stored, logged.entity.tenant());
      all.put(closed_key(page.number), page);
      ++page.number;
      page.entries.clear();
      if (page.number - page.oldest > limits_.closed_pages) all.remove(closed_key(page.oldest++));
    }
    stored.put_decoded(key, edited);
    return {};
  }

  /// Every erased principal has this event, whereas only accounts have `person.erased`. It is in the default tenant.
  static result<void> record_erasure(const runtime::logged_event& logged, runtime::projection_rows& stored) {
    identity::issuer::event event;
    BV_TRY(identity::issuer::contract::decode(logged.payload, event));
    const auto& [tenant, customer] = std::get<identity::issuer::key_destroyed>(event);
    rows all(stored, tenant);
    all.remove(guests_key(customer));
    BV_ASSIGN(auto open, all.get<log_page>(open_key));
    bool changed = remove_baskets(open, customer);
    for (auto number = open.oldest; number < open.number; ++number) {
      BV_ASSIGN(auto closed, all.get<log_page>(closed_key(number)));
      if (!remove_baskets(closed, customer)) continue;
      all.put(closed_key(number), closed);
      changed = true;
    }
    if (!changed) return {};
    if (!mutated("recommendations-keep-erased-customer")) ++open.erasures;
    all.put(open_key, open);
    return {};
  }

  log_limits limits_;
};

}  // namespace

std::unique_ptr<runtime::projection> make_order_log(log_limits limits) { return std::make_unique<order_log>(limits); }

result<std::vector<std::string>> principals_of(const table& all, std::string_view principal) {
  BV_ASSIGN(auto row, all.find<former_guests>(guests_key(principal)));
  auto principals = std::move(row).value_or(former_guests{}).guests;
  principals.emplace_back(principal);
  return principals;
}

// The table is not a snapshot. A closed page may be removed or rewritten after the open page has been read, and the next
// call then corrects the index.
result<void> followed_log::catch_up(const table& all) {
  BV_ASSIGN(const auto open, all.find<log_page>(open_key));
  if (!open) return {};
  index_.drop_before(open->oldest);
  if (open->erasures != erasures_ || page_ < open->oldest || page_ > open->number || index_.is_sparse()) {
    index_ = {};
    erasures_ = open->erasures;
    page_ = open->oldest;
    read_bytes_ = 0;
  }
  for (; page_ < open->number; ++page_) {
    BV_ASSIGN(const auto closed, all.find<log_page>(closed_key(page_)));
    if (closed) read_entries(closed->entries);
    read_bytes_ = 0;
  }
  read_entries(open->entries);
  return {};
}

void followed_log::read_entries(std::string_view entries) {
  for (const auto& line : split(entries.substr(std::min(read_bytes_, entries.size())), '\n')) {
    const auto fields = split(line, ' ');
    const char mark = line.front();
    if (mark == placed_mark && fields.size() > 2)
      index_.add(page_, fields[1], fields[2], std::span(fields).subspan(3));
    else if (fields.size() == 2 && (mark == paid_mark || !mutated("recommendations-count-cancelled-order")))
      index_.set_paid(fields[1], mark == paid_mark);
  }
  read_bytes_ = entries.size();
}

}  // namespace bv::recommendations
