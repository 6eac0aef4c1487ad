#include "actors/shared/soap/faults.hpp"

#include <doctest/doctest.h>

namespace bv::soap {
namespace {

std::string meaning_of(const result<http_client::answer>& response, const settings& config = {}) {
  const auto outcome = classify_response(response, "Capture", config, {});
  return outcome ? "result" : outcome.error().code;
}

http_client::answer soap_response(unsigned status, const std::string& payload, const std::string& headers = {}) {
  return {.status = status, .body = write_envelope(version::soap_1_1, headers, payload)};
}

http_client::answer fault_response(unsigned status, const std::string& code, const std::string& detail = {}) {
  return soap_response(status, "<soap:Fault>" + text_element("faultcode", code) +
                                   "<faultstring>card 4242</faultstring><detail>" + detail + "</detail></soap:Fault>");
}

TEST_CASE("soap faults: only the operation's own response with status 200 is a result") {
  CHECK(meaning_of(soap_response(200, "<pay:CaptureResponse/>")) == "result");
  CHECK(meaning_of(soap_response(200, "<pay:CaptureResponse/>", "<wsse:Security soap:mustUnderstand='1'/>")) ==
        "result");
  for (const auto& response :
       {soap_response(500, "<pay:CaptureResponse/>"), soap_response(200, "<pay:RefundResponse/>"),
        soap_response(200, "<CaptureResponse/>"), http_client::answer{.status = 200, .body = "<html>"},
        soap_response(200, "<pay:CaptureResponse/>", "<pay:Pending soap:mustUnderstand='1'/>")})
    CHECK(meaning_of(response) == "provider_outcome_unknown");
}

TEST_CASE("soap faults: no HTTP status or transport error is a decline") {
  for (const unsigned status : {202U, 302U, 400U, 402U, 404U, 409U, 500U, 502U, 504U})
    CHECK(meaning_of(http_client::answer{.status = status}) == "provider_outcome_unknown");
  CHECK(meaning_of(http_client::answer{.status = 403}) == "provider_key_refused");
  CHECK(meaning_of(http_client::answer{.status = 503}) == "provider_failed");
  const auto busy =
      classify_response(http_client::answer{.status = 429, .retry_after = "7"}, "Capture", {}, {}).error();
  CHECK(busy.code == "provider_busy");
  CHECK(busy.retry_after_ms == 7000);
  CHECK(meaning_of(failure(error_kind::unavailable, "connect_failed", "")) == "provider_unreachable");
  CHECK(meaning_of(failure(error_kind::unavailable, "no_answer", "")) == "provider_outcome_unknown");
}

TEST_CASE("soap faults: the most specific listed code decides, and the fault string is left out") {
  CHECK(meaning_of(fault_response(500, "unbound:Client.Declined.NoFunds")) == "provider_refused");
  CHECK(meaning_of(fault_response(200, "Declined")) == "provider_refused");
  CHECK(meaning_of(fault_response(500, "soap:Server", "<Unavailable/>")) == "provider_failed");
  CHECK(meaning_of(fault_response(500, "soap:Client")) == "provider_outcome_unknown");

  const settings broad{.decline_faults = {"Client"}, .retry_faults = {"91"}};
  CHECK(meaning_of(fault_response(500, "soap:Client", "<E><Code>91</Code></E>"), broad) == "provider_failed");
  CHECK(meaning_of(fault_response(500, "soap:Client.FailedAuthentication"), broad) == "provider_key_refused");
  const auto decline =
      classify_response(fault_response(500, "soap:Client", "<E><Code>05</Code></E>"), "Capture", broad, {});
  CHECK(describe(decline.error()) ==
        "provider_refused: the SOAP gateway responded to Capture with status 500 and the fault Client E 05 (05)");
}

TEST_CASE("soap faults: a proxy's status is not a decline, even with a listed code") {
  const auto meaning = [](unsigned status) {
    return meaning_of(fault_response(status, "soap:Client"), {.decline_faults = {"Client"}});
  };
  CHECK(meaning(400) == "provider_refused");
  CHECK(meaning(401) == "provider_key_refused");
  CHECK(meaning(403) == "provider_key_refused");
  CHECK(meaning(429) == "provider_busy");
  CHECK(meaning(502) == "provider_outcome_unknown");
  CHECK(meaning(503) == "provider_failed");
  CHECK(meaning(504) == "provider_outcome_unknown");
}

TEST_CASE("soap faults: a body that could not be read is an unknown outcome, with its cause") {
  const http_client::answer oversized{
      .status = 200, .body_error = error{error_kind::unavailable, "no_answer", "the body has more than 9 bytes"}};
  CHECK(describe(classify_response(oversized, "Statement", {}, {}).error()) ==
        "provider_outcome_unknown: the SOAP gateway responded to Statement with status 200, but the body has more "
        "than 9 bytes");
}

TEST_CASE("soap faults: mandatory WS-Addressing blocks are understood, and RelatesTo must name the request") {
  const auto meaning = [](const std::string& headers, std::string_view message_id) {
    const auto response = soap_response(200, "<pay:CaptureResponse/>", headers);
    const auto outcome = classify_response(response, "Capture", {}, {}, message_id);
    return outcome ? "result" : outcome.error().code;
  };
  CHECK(meaning("<wsa:Action soap:mustUnderstand='1'>urn:a</wsa:Action>", "") == "result");
  CHECK(meaning("<wsa:RelatesTo soap:mustUnderstand='1'> urn:1 </wsa:RelatesTo>", "urn:1") == "result");
  CHECK(meaning("<wsa:RelatesTo RelationshipType='urn:other'>urn:2</wsa:RelatesTo>", "urn:1") == "result");
  CHECK(meaning("<wsa:RelatesTo>urn:2</wsa:RelatesTo>", "urn:1") == "provider_outcome_unknown");
  CHECK(meaning("<wsa:Unknown soap:mustUnderstand='1'/>", "urn:1") == "provider_outcome_unknown");
  CHECK(meaning("<pay:Action soap:mustUnderstand='1'/>", "urn:1") == "provider_outcome_unknown");
}

}  // namespace
}  // namespace bv::soap
