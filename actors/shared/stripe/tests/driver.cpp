// Asks Stripe's double as sagas do, and as the checkout never does: a part captured, a reversal before its authorization.
//
//   stripe_driver URL      with the key in STRIPE_KEY; reads lines, and answers each with "ok" or "KIND CODE"
//   OPERATION TENANT PAYMENT MINOR CURRENCY TOKEN_OR_REFERENCE
//
// The last word of a hosted payment is page:EXPIRES_AT:PAGE_ID, in seconds since the epoch; both may be empty.
//
// It, and the node beside it in actors/shared/tests/e2e/stripe,
// covers: actors/shared/stripe/api.cpp actors/shared/stripe/intent.cpp actors/shared/stripe/intent_finder.cpp
// covers: actors/shared/stripe/hosted_page.cpp actors/shared/card_provider/key_probe.cpp
// covers: actors/shared/stripe/operations.cpp actors/shared/stripe/statement.cpp actors/shared/stripe/webhook.cpp
// covers: actors/shared/stripe/disputes.cpp actors/shared/stripe/refunds.cpp

#include <future>
#include <iostream>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/stripe/provider.hpp"
#include "actors/shared/stripe/settings.hpp"

int main(int count, char** arguments) {
  using namespace bv;
  using processor::operation;
  if (count != 2) return 2;
  config::values chosen;
  chosen.of<stripe::settings>() = {.enabled = true,
                                   .url = arguments[1],
                                   .key = "env:STRIPE_KEY",
                                   .answer_within = std::chrono::seconds{1},
                                   .requests_per_second = 10'000,
                                   .return_url = "https://shop.example"};
  const runtime::system_clock time{};
  const auto later = sagas::make_thread_timer();
  stripe::provider cards(chosen, time, *later);

  processor::instruction asked;
  std::string word, tenant;
  while (std::cin >> word >> tenant >> asked.payment_id >> asked.amount.minor >> asked.amount.currency >> asked.token) {
    for (const auto one : {operation::authorize, operation::capture, operation::reverse, operation::refund,
                           operation::open_page, operation::check_page})
      if (word == to_string(one)) asked.operation = one;
    asked.reference = asked.token;
    asked.hosted = asked.token.starts_with("page:");
    if (asked.hosted) {
      asked.page_expires_at = timestamp{} + std::chrono::seconds{std::strtoll(asked.token.c_str() + 5, nullptr, 10)};
      asked.page_id = asked.token.substr(asked.token.rfind(':') + 1);
    }
    const auto answer = std::make_shared<std::promise<result<bytes>>>();
    const auto service = cards.service();  // with a breaker that has seen no failure
    service->call({encode(asked), "key", {}, {}, tenant},
                  [answer](result<bytes> told) { answer->set_value(std::move(told)); });
    const auto told = answer->get_future().get();
    std::cout << (told ? "ok" : std::string(to_string(told.error().kind)) + " " + told.error().code) << std::endl;
  }
}
