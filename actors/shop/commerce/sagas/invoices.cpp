#include <bitvelocity/toolkit/contract.hpp>
#include <chrono>

#include "actors/shop/commerce/contracts/invoice_book.hpp"
#include "actors/shop/commerce/sagas/calls.hpp"
#include "actors/shop/commerce/views/offers.hpp"

namespace bv::commerce_sagas {
namespace {

namespace invoice_book = commerce::invoice_book;

/// No checkout waits for its invoice, so a busy shop numbers many with one command.
constexpr duration invoice_pause = std::chrono::milliseconds{50};

result<std::optional<entity_key>> the_book(const runtime::logged_event& event) {
  return entity_key::trusted(event.entity.tenant(), "invoice_book", commerce::the_shop);
}

result<bytes> issue_all(std::span<const runtime::logged_event> events) {
  invoice_book::issue all{events.front().shard.value, {}};
  for (const auto& event : events) {
    order::event happened;
    BV_TRY(order::contract::decode(event.payload, happened));
    all.entries.push_back(
        {event.offset.value, std::string(event.entity.id()), std::get<order::invoice_due>(happened).refund_id});
  }
  return invoice_book::contract::encode(invoice_book::command(std::move(all)));
}

result<std::optional<sagas::event_position>> last_issued(bytes_view payload) {
  invoice_book::event event;
  BV_TRY(invoice_book::contract::decode(payload, event));
  const auto* fact = std::get_if<invoice_book::issued>(&event);
  if (!fact) return std::nullopt;
  return sagas::event_position{storage::shard_id{fact->shard}, storage::event_offset{fact->until}};
}

}  // namespace

sagas::delivery invoices_to_number() {
  return {.name = "invoices",
          .of = {{"order", {schema::ordinal_of<order::event, order::invoice_due>()}}},
          .receiver = the_book,
          .command = issue_all,
          .receiver_type = "invoice_book",
          .last_delivered = last_issued,
          .pause = invoice_pause};
}

}  // namespace bv::commerce_sagas
