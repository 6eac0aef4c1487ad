// The market's numbers make everything in it, its command ids too: whoever was interrupted starts it again.

#include <algorithm>
#include <array>
#include <bitvelocity/command.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/service.hpp>
#include <chrono>
#include <string>
#include <thread>

#include "actors/wallet/cli/ledger_commands.hpp"
#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/barcode.hpp"
#include "actors/wallet/contracts/intent.hpp"
#include "actors/wallet/payments.hpp"

namespace bv::tools {
namespace {

namespace account = payments::account;
namespace barcode = payments::barcode;
namespace intent = payments::intent;

constexpr std::uint32_t in_flight = 256;
constexpr std::int64_t pocket_money = 500'00;
const char* const currency = "USD";

constexpr std::array trades{"Bakery",   "Bookshop",  "Café",  "Florist",  "Grocer",
                            "Hardware", "Ice Cream", "Kiosk", "Pharmacy", "Tailor"};
constexpr std::array streets{"Corner", "Harbour", "Market Square", "Old Town", "Station"};

std::string padded(std::uint32_t number) {
  const auto digits = std::to_string(number + 1);
  return std::string(4 - std::min<std::size_t>(4, digits.size()), '0') + digits;
}
std::string merchant(std::uint32_t number) { return "merchant-" + padded(number); }
std::string consumer(std::uint32_t number) { return "consumer-" + padded(number); }
std::string merchant_name(std::uint32_t number) {
  return std::string(streets[number / trades.size() % streets.size()]) + " " + trades[number % trades.size()];
}

/// 1.00 to 25.99, and whom it goes to: everybody buys everywhere.
common::money price(std::uint32_t payment) {
  return {static_cast<std::int64_t>(100 + hash64("price/" + std::to_string(payment)) % 2'500), currency};
}
std::uint32_t shop_of(std::uint32_t payment, std::uint32_t merchants) {
  return static_cast<std::uint32_t>(hash64("shop/" + std::to_string(payment)) % merchants);
}
/// The mock processor approves of what is called so.
std::string top_up_of(std::uint32_t consumer) { return "sample-top-up-" + std::to_string(consumer) + "~approve"; }
std::string barcode_of(std::uint32_t merchant) { return ean13_for(hash64("sample/" + std::to_string(merchant))); }

/// A node hears of new accounts and barcodes a moment after they are there. A command
/// that names one too early is refused, and would be again under its id: it goes once
/// more under the next one, and so it does when all of this is started again.
class patient_gateway final : public runtime::gateway {
 public:
  patient_gateway(runtime::gateway& entities, const client_manner& how)
      : entities_(entities), how_(how), until_(how.now() + how.timeout) {}

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    auto again = request;
    again.command_id += "'";
    entities_.ask(std::move(request),
                  [this, again = std::move(again), answer = std::move(answer)](result<runtime::receipt> told) mutable {
                    const bool too_early = !told && told.error().kind == error_kind::not_found && how_.now() < until_;
                    too_early ? ask(std::move(again), std::move(answer)) : answer(std::move(told));
                  });
  }
  void view(runtime::view_request request, runtime::view_handler answer) override {
    entities_.view(std::move(request), std::move(answer));
  }

 private:
  runtime::gateway& entities_;
  const client_manner& how_;
  const timestamp until_;
};

/// Sends many commands of one kind, each under an id of its own, by whoever it belongs to.
class filler {
 public:
  filler(runtime::gateway& entities, const client_manner& how) : entities_(entities), how_(how) {}

  template <class Contract>
  runtime::command_request request(const std::string& entity, typename Contract::command_type command,
                                   const std::string& by, const std::string& command_id) const {
    return {.entity = entity_key::trusted(how_.tenant, Contract::reflection().name(), entity),
            .command = Contract::encode(command),
            .command_id = "sample/" + command_id,
            .from = {.principal = by, .trace = {}, .correlation = {}},
            .deadline = {},
            .expected_version = {}};
  }

  result<void> send(const std::string& what, std::uint32_t count,
                    const std::function<runtime::command_request(std::uint32_t)>& next) const {
    how_.remark(std::to_string(count) + " " + what);
    patient_gateway patient(entities_, how_);
    return runtime::send_all(patient, in_flight, count,
                             [&](std::uint64_t number) { return next(static_cast<std::uint32_t>(number)); });
  }

 private:
  runtime::gateway& entities_;
  const client_manner& how_;
};

/// A top-up takes a moment, and who pays earlier has nothing to pay with.
result<void> wait_for_top_ups(runtime::gateway& entities, std::uint32_t count, const client_manner& how) {
  constexpr std::chrono::milliseconds pause{20};
  for (std::uint32_t number = 0; number < count; ++number) {
    const auto id = top_up_of(number);
    for (const auto until = how.now() + how.timeout;;
         std::this_thread::sleep_for(pause)) {  // tidy-allow: sleep: between two looks at the payment, with a deadline
      BV_ASSIGN(const auto seen, rpc::answer_to<runtime::entity_view>(
                                     [&](runtime::view_handler answer) {
                                       entities.view({.entity = entity_key::trusted(how.tenant, "intent", id)},
                                                     std::move(answer));
                                     },
                                     how.timeout));
      intent::state payment;
      BV_TRY(intent::contract::decode(seen.state, payment));
      if (payment.status == intent::status::paid || payment.status == intent::status::refused) break;
      if (how.now() >= until)
        return failure(error_kind::timeout, "top_up_late",
                       "top-up " + id + " has not finished; run this command again to resume");
    }
  }
  return {};
}

}  // namespace

result<void> run_ledger_sample(rpc::node_client& node, const ledger_sample_options& what, const client_manner& how) {
  if (what.merchants == 0 || what.consumers == 0)
    return failure(error_kind::invalid, "sample_empty", "at least one merchant and one consumer are required");
  const filler fill(node.entities(), how);
  BV_TRY(fill.send("merchants", what.merchants, [&](std::uint32_t number) {
    const auto id = merchant(number);
    return fill.request<account::contract>(id, account::open_merchant{merchant_name(number), currency}, id, id);
  }));
  BV_TRY(fill.send("consumers", what.consumers, [&](std::uint32_t number) {
    const auto id = consumer(number);
    return fill.request<account::contract>(id, account::open{currency}, id, id);
  }));
  BV_TRY(fill.send("barcodes", what.merchants, [&](std::uint32_t number) {
    return fill.request<barcode::contract>(
        barcode_of(number),
        barcode::create{std::string(20, '0'), merchant(number), {}, false, 0, merchant_name(number)}, merchant(number),
        "barcode-" + std::to_string(number));
  }));
  BV_TRY(fill.send("top-ups", what.consumers, [&](std::uint32_t number) {
    const auto id = top_up_of(number);
    return fill.request<intent::contract>(id, intent::top_up{{pocket_money, currency}}, consumer(number), id);
  }));
  BV_TRY(wait_for_top_ups(node.entities(), what.consumers, how));
  return fill.send("payments", what.payments, [&](std::uint32_t number) {
    const auto id = "sample-payment-" + std::to_string(number);
    return fill.request<intent::contract>(
        id, intent::pay_barcode{barcode_of(shop_of(number, what.merchants)), price(number)},
        consumer(number % what.consumers), id);
  });
}

}  // namespace bv::tools
