// A wallet as a provider: one saga for each operation of the seam. An authorization is a hold on the customer's wallet
// for the shop's account, and a capture sends it. What goes back is decided by the debit, and sent by one more saga.

#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/providers/contracts/debit.hpp"
#include "actors/shared/providers/contracts/errands.hpp"
#include "actors/shared/providers/sagas/sagas.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/wallet/sagas/calls.hpp"

namespace bv::providers {
namespace {

using namespace std::chrono_literals;
using processor::operation;
using processor::wallet_instruction;
using processor::wallet_saga;
using sagas::call;
using sagas::to;
namespace account = payments::account;

/// No id of the ledger's own payments has a slash.
std::string transfer_of(const std::string& payment_id) { return "order/" + payment_id; }

call open_debit(const wallet_instruction& of) {
  return to<debit::contract>(of.payment_id, debit::open{of.customer, of.amount});
}
call close_debit(const wallet_instruction& of) { return to<debit::contract>(of.payment_id, debit::close{}); }
call open_shop_account(const wallet_instruction& of) {
  return to<account::contract>(
      payments::shop_account(of.amount.currency),
      account::establish{account::kind::merchant, std::string(payments::shop_owner), of.amount.currency, "Shop"});
}

call hold(const wallet_instruction& of) {
  return to<account::contract>(
      of.customer, account::put_on_hold{transfer_of(of.payment_id), payments::shop_account(of.amount.currency),
                                        of.amount, payments_sagas::held_for_s});
}
call let_go(const wallet_instruction& of) {
  return to<account::contract>(of.customer, account::release{transfer_of(of.payment_id)});
}
call stop_authorization(const wallet_instruction& of) {
  return sagas::to_cancel(wallet_saga(operation::authorize), of.payment_id, "payment_reversed");
}

call take(const wallet_instruction& of) {
  return to<account::contract>(of.customer,
                               account::post{transfer_of(of.payment_id), of.amount, "order " + of.payment_id});
}
call record_taking(const wallet_instruction& of) {
  return to<debit::contract>(of.payment_id, debit::record_capture{of.amount.minor});
}
call owe(const wallet_instruction& of) {
  return to<debit::contract>(of.payment_id, debit::give_back{of.reference, of.amount.minor});
}

/// Held first: a hold is sent once, however long after its command's id is forgotten somebody redrives the saga.
call put_aside(const repayment& of) {
  return to<account::contract>(payments::shop_account(of.amount.currency),
                               account::put_on_hold{of.transfer_id, of.wallet, of.amount, payments_sagas::held_for_s});
}
call send_back(const repayment& of) {
  return to<account::contract>(payments::shop_account(of.amount.currency),
                               account::post{of.transfer_id, std::nullopt, "refund"});
}

std::optional<call> report_repayment(const repayment& of) {
  if (of.payment_id.empty()) return std::nullopt;
  return to<commerce::payment::contract>(of.payment_id, commerce::payment::repayment{of.transfer_id, of.amount.minor});
}

call repay(const debit::given_back& fact) {
  const auto number = std::to_string(fact.number);
  return sagas::to_saga("wallet-repay", fact.id + "~" + number,
                        repayment{transfer_of(fact.id) + "/" + number, fact.wallet, fact.amount, fact.id});
}

}  // namespace

// One line a thing that happens.
// clang-format off
std::vector<sagas::definition> wallet_sagas() {
  return {
      sagas::saga<wallet_instruction>(wallet_saga(operation::authorize), sagas::version{1})
          .deadline(30s)
          .step("open the debit")
              .call(open_debit).or_else_undo(close_debit)
              .call(open_shop_account)
              .retry_undo(processor::until_answered)
          .step("hold the money")
              .call(hold).or_else_undo(let_go)
              .retry(payments_sagas::until_its_turn).retry_undo(processor::until_answered),

      sagas::saga<wallet_instruction>(wallet_saga(operation::capture), sagas::version{1})
          .step("send the money").point_of_no_return().compensate_if_rejected()
              .call(take)
              .retry(processor::until_answered)
          .step("record it")
              .call(record_taking)
              .retry(processor::until_answered),

      // An authorization that begins after the first step is refused; one that began before is waited for.
      sagas::saga<wallet_instruction>(wallet_saga(operation::reverse), sagas::version{1})
          .step("close the debit").point_of_no_return()
              .call(close_debit)
              .retry(processor::until_answered)
          .step("end the authorization")
              .call(stop_authorization)
              .retry(processor::until_answered)
          .step("let go of the money")
              .call(let_go).even_if("account_unknown")
              .retry(processor::until_answered),

      sagas::saga<wallet_instruction>(wallet_saga(operation::refund), sagas::version{1})
          .step("owe the money").point_of_no_return()
              .call(owe)
              .retry(processor::until_answered),

      sagas::saga<repayment>("wallet-repay", sagas::version{1})
          .step("hold the money").point_of_no_return()
              .call(put_aside)
              .retry(processor::until_answered)
          .step("give it back")
              .call(send_back)
              .retry(processor::until_answered),

      sagas::saga<repayment>("wallet-repay", sagas::version{2})
          .from_feature_level(runtime::level_after_0_3)
          .step("hold the money").point_of_no_return()
              .call(put_aside)
              .retry(processor::until_answered)
          .step("give it back")
              .call(send_back)
              .retry(processor::until_answered)
          .step("mark the refund as paid")
              .call(report_repayment)
              .retry(processor::until_answered),
  };
}
// clang-format on

sagas::reaction start_repayment() { return sagas::when<debit::contract, debit::given_back>("start-repayment", repay); }

}  // namespace bv::providers
