#pragma once

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shop/commerce/contracts/desk.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/orders_by_customer.hpp"

namespace bv::commerce {

using common::change_row;
using common::row_key;
using common::row_or_empty;

/// What the read model of orders tells a decision about one; nothing if it has seen no event of it.
std::optional<orders_by_customer::order_row> find_order(const runtime::context& about, std::string_view id);

/// A global read model of the guests that have logged in: g/<tenant>/<person>/<guest>, with the guest as the value.
inline constexpr std::string_view guests_view_name = "bv_order_guests";
inline bytes guest_key(std::string_view tenant, std::string_view person, std::string_view guest) {
  return row_key('g', {tenant, person, guest});
}

/// Whether the sender of a command had the principal `guest` before logging in.
bool was_guest(const runtime::context& about, std::string_view guest);

/// Whether the caller of a query may read the order: as its customer, its former guest, or with `order:read:any`.
bool may_read_order(std::string_view tenant, const runtime::asking& from, const order::state& order);

/// The principals that the caller of a query had before logging in; at most 1,000.
result<std::vector<std::string>> former_guests(std::string_view tenant, const runtime::asking& from);

/// Announces whole_order() and a read of the order's documents, as projection_view::expect() does.
void expect_order(const runtime::projection_view& view, std::string_view tenant, std::string_view id);

/// Without an id if there is none.
result<order::state> whole_order(const runtime::projection_view& view, std::string_view tenant, std::string_view id);

/// The same, with how the sales figures count it.
result<desk::kept_order> kept_order_of(const runtime::projection_view& view, std::string_view tenant,
                                       std::string_view id);

/// Its tables. Those that find orders have `<newest first><id>` at the end of their keys, and the id as their value.
namespace order_table {
inline constexpr char row = 'o';    ///< <tenant>/<id>: what lists show, then its state with the parts of every refund
inline constexpr char whole = 'w';  ///< <tenant>/<id>: its state, up to revision 4
inline constexpr char all = 'a';    ///< <tenant>/
inline constexpr char customer = 'c';   ///< <tenant>/<customer>/
inline constexpr char status = 's';     ///< <tenant>/<status>/
inline constexpr char request = 'r';    ///< <tenant>/<request>/
inline constexpr char returns = 'x';    ///< <tenant>/: with a return that staff have to act on
inline constexpr char number = 'n';     ///< <tenant>/<number>/
inline constexpr char documents = 'd';  ///< <tenant>/<id>: its invoice and credit notes
inline constexpr char invoice = 'i';    ///< <tenant>/<number>: one of these
inline constexpr char issued = 'j';     ///< <tenant>/<newest first><place in its event>: the same
inline constexpr char figures = 'f';    ///< see sales.cpp
}  // namespace order_table

}  // namespace bv::commerce
