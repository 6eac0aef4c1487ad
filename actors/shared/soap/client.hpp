#pragma once

#include <bitvelocity/adapter/http_client.hpp>
#include <bitvelocity/toolkit/service.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "actors/shared/card_provider/key_status.hpp"
#include "actors/shared/processor/contracts/payment_processor.hpp"
#include "actors/shared/soap/settings.hpp"

namespace bv::soap {

/// Carries out the instructions of sagas at a gateway. It stores no payments, and has no socket or thread.
/// Threads: any that may block.
class client {
 public:
  /// Each may block.
  struct dependencies {
    /// Sends a request once, to the gateway's URL. Errors: those of http_client::dispatcher.
    std::function<result<http_client::answer>(http_client::request)> send;
    std::function<result<std::string>()> read_password;
    std::function<bytes()> draw_nonce;
  };

  /// `time` and `keys` must outlive it.
  client(settings config, dependencies uses, const runtime::clock& time, card_provider::key_status& keys);

  /// Begins no request after the call's deadline. Errors: those of classify_response(), `payment_declined`,
  /// `authorization_gone` and `secret_unavailable`.
  result<bytes> perform(const sagas::service_request& call) const;

  /// Whether the gateway accepts the credentials.
  [[nodiscard]] bool ping() const;

 private:
  /// One instruction, with the names by which the gateway knows its payment.
  struct task {
    const processor::instruction& instruction;
    std::string account, reference;
    timestamp deadline;
    http_client::trace_parent trace;
  };
  result<bytes> authorize(const task& payment) const;
  result<bytes> capture(const task& payment) const;
  result<bytes> reverse(const task& payment) const;
  result<bytes> refund(const task& payment) const;
  result<bytes> read_statement(const task& query) const;

  /// Sends one request, and returns what classify_response() makes of it.
  result<xml_element> invoke(const std::string& operation, std::string_view fields, timestamp deadline,
                             const http_client::trace_parent& trace) const;
  result<std::string> read_password() const;
  void update_problems(const std::string& operation, unsigned status, const result<xml_element>& response) const;

  const settings config_;
  const dependencies uses_;
  const runtime::clock& time_;
  card_provider::key_status& keys_;
  mutable sagas::guarded<std::map<std::string, std::uint32_t>> failures_in_a_row_;  ///< by the problem's subject
};

}  // namespace bv::soap
