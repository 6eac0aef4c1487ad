// covers: actors/shared/soap/addressing.cpp
// covers: actors/shared/soap/contract.cpp actors/shared/soap/envelope.cpp actors/shared/soap/username_token.cpp
#include "actors/shared/soap/gateway.hpp"

#include <doctest/doctest.h>

#include "actors/shared/soap/addressing.hpp"
#include "actors/shared/soap/contract.hpp"
#include "base/text/base64.hpp"
#include "base/text/split.hpp"

namespace bv::soap {
namespace {

using namespace std::chrono_literals;

struct gateway_fixture : runtime::clock {
  timestamp now() const override { return time; }

  std::string token(const credentials& user = {"shop", "p<&>é"}, password_type type = password_type::digest) {
    nonces += 1;
    return write_username_token(user, type, std::to_string(nonces), time);
  }
  /// The status, then the response element or the fault's codes.
  std::string post(const std::string& document, std::string_view content_type = "text/xml") {
    last = gateway.handle(content_type, document, "p<&>é");
    auto status = std::to_string(last.response.status);
    const auto message = read_envelope(last.response.body, last.response.content_type, 100'000);
    if (!message) return status;
    return status + " " + (message->is_fault() ? join(codes_of_fault(message->payload), " ") : message->payload.name);
  }
  std::string ping(const std::string& headers, version soap = version::soap_1_1) {
    return post(write_envelope(soap, headers, "<pay:Ping/>"), content_type_of(soap));
  }
  std::string pay(std::string_view operation, std::string_view amount, const std::string& more = {}) {
    const auto fields =
        write_field("Reference", "a/1") + write_field("AmountMinor", amount) + write_field("Currency", "USD");
    return post(write_envelope(version::soap_1_2, token(), write_group(operation, fields + more)));
  }

  timestamp time = timestamp{} + 500'000h;
  int nonces = 0;
  gateway_settings config{.username = "shop", .approve_percent = 100};
  simulated_gateway gateway{config, *this};
  simulated_gateway::outcome last;
};

std::string handwritten_token(const std::string& content, const std::string& siblings = {}) {
  return "<wsse:Security>" + siblings + "<wsse:UsernameToken><wsse:Username>shop</wsse:Username>" + content +
         "</wsse:UsernameToken></wsse:Security>";
}

TEST_CASE("username token: the digest is that of the decoded nonce, the creation time and the password") {
  // Computed with Python's hashlib.
  bytes nonce;
  REQUIRE(from_base64("AAECAwQFBgcICQoLDA0ODw==", nonce));
  CHECK(password_digest(nonce, "2026-01-02T03:04:05Z", "pässword") == "8BSR6AwiyaJ24mkyk3bsL+5RqZE=");
}

TEST_CASE_FIXTURE(gateway_fixture, "soap gateway: only a fresh, unused token with the right password is accepted") {
  for (const auto type : {password_type::text, password_type::digest}) {
    const auto valid = token({"shop", "p<&>é"}, type);
    CHECK(ping(valid) == "200 PingResponse");
    CHECK(ping(valid) == "500 FailedAuthentication");
    CHECK(ping(token({"shop", "wrong"}, type)) == "500 FailedAuthentication");
    CHECK(ping(token({"other", "p<&>é"}, type), version::soap_1_2) == "400 Sender FailedAuthentication");
  }
  const auto first = token(), second = token(), third = token();
  time = time - 301s;
  CHECK(ping(first) == "500 MessageExpired");
  time = time + 601s;
  CHECK(ping(second) == "200 PingResponse");
  time = time + 1s;
  CHECK(ping(third) == "500 MessageExpired");

  const auto password = text_element("wsse:Password", "p<&>é");
  CHECK(ping(handwritten_token(password)) == "200 PingResponse");
  CHECK(ping("") == "500 InvalidSecurity");
  CHECK(ping(handwritten_token(password + "<wsse:Nonce>?</wsse:Nonce>")) == "500 InvalidSecurityToken");
  CHECK(ping(handwritten_token("<wsse:Password Type='other'/>")) == "500 UnsupportedSecurityToken");
  CHECK(ping(handwritten_token(password,
                               "<wsu:Timestamp><wsu:Expires>2020-01-01T00:00:00Z</wsu:Expires></wsu:Timestamp>")) ==
        "500 MessageExpired");
  CHECK(ping(handwritten_token("<wsse:Password Type='http://docs.oasis-open.org/wss/2004/01/"
                               "oasis-200401-wss-username-token-profile-1.0#PasswordDigest'>" +
                               password_digest("", "", "p<&>é") + "</wsse:Password>")) == "500 InvalidSecurityToken");
}

TEST_CASE_FIXTURE(gateway_fixture, "username token: a full nonce cache admits new tokens, and still no replay") {
  token_verifier verifier(3);
  std::vector<envelope> used;
  used.reserve(10);
  for (int count = 0; count < 10; ++count) {
    time = time + 1s;
    used.push_back(read_envelope(write_envelope(version::soap_1_1, token(), "<a/>"), "", 10'000).value());
    CHECK(!verifier.check(used.back(), {"shop", "p<&>é"}, time).has_value());
  }
  for (std::size_t index = 0; index < used.size(); ++index)
    CHECK(verifier.check(used[index], {"shop", "p<&>é"}, time).value().subcode ==
          (index < 7 ? "wsse:MessageExpired" : "wsse:FailedAuthentication"));
}

TEST_CASE_FIXTURE(gateway_fixture, "soap gateway: a mandatory header block for this receiver must be understood") {
  const auto with_block = [&](const std::string& attributes, version soap) {
    return ping(token() + "<x:T xmlns:x='urn:x' " + attributes + "/>", soap);
  };
  using enum version;
  CHECK(with_block("soap:mustUnderstand='1'", soap_1_1) == "500 MustUnderstand");
  CHECK(with_block("soap:mustUnderstand='1' soap:actor='http://schemas.xmlsoap.org/soap/actor/next'", soap_1_1) ==
        "500 MustUnderstand");
  CHECK(with_block("soap:mustUnderstand='true'", soap_1_2) == "500 MustUnderstand");
  CHECK(last.response.body.find(R"(<soap:NotUnderstood qname="block:T" xmlns:block="urn:x"/>)") != std::string::npos);
  CHECK(with_block("soap:mustUnderstand='1' soap:actor='urn:other'", soap_1_1) == "200 PingResponse");
  for (const auto* const optional :
       {"", "mustUnderstand='1'", "soap:mustUnderstand='false'",
        "soap:mustUnderstand='1' soap:role='http://www.w3.org/2003/05/soap-envelope/role/none'"})
    CHECK(with_block(optional, soap_1_2) == "200 PingResponse");
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "soap gateway: what is not an envelope gets a fault in the version of its media type") {
  CHECK(post("<Envelope xmlns='urn:other'/>") == "500 VersionMismatch");
  CHECK(post("<Envelope/>", "application/soap+xml") == "500 VersionMismatch");
  CHECK(read_envelope(last.response.body, "", 10'000).value().headers.at(0).children.size() == 2);
  CHECK(post("<!DOCTYPE a><a/>") == "500 Client");
  CHECK(post("<a", "Application/SOAP+XML; action=\"a\"") == "400 Sender");
  CHECK(post("<Envelope xmlns='http://schemas.xmlsoap.org/soap/envelope/'><Body><a/></Body><Header/></Envelope>") ==
        "500 Client");
  CHECK(ping(token() + std::string(request_size_bytes_max, ' ')) == "500 Client");
  CHECK(post("{}", "application/json") == "415");
  const auto latin_1 = write_envelope(
      version::soap_1_1, handwritten_token("<wsse:Password>p&lt;&amp;>\xe9</wsse:Password>"), "<pay:Ping/>");
  CHECK(post(latin_1, "text/xml;Charset=\"iso-8859-1\"") == "200 PingResponse");
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "soap gateway: invalid requests move no money, and injected failures do as they say") {
  for (const auto* const amount : {"", "0", "-1", "1.5", "10000000000001", "99999999999999999999"})
    CHECK(pay("Authorize", amount).starts_with("400 Sender InvalidRequest"));
  CHECK(pay("Refund", "1").starts_with("400 Sender InvalidRequest"));
  CHECK(pay("Transfer", "1").starts_with("400 Sender NotSupported"));
  CHECK(pay("Authorize", "5", write_field("CardToken", "tok_decline")) == "400 Sender Declined PaymentFault Declined");

  config.fail_percent = 100;
  config.latency = 70ms;
  gateway.adjust(config);
  CHECK(pay("Authorize", "5").starts_with("500 Receiver Unavailable"));
  CHECK(last.delay.count() == duration(70ms).count());
  CHECK(gateway.totals().held + gateway.totals().given_back == 0);

  config.fail_percent = 0;
  config.lose_percent = 100;
  gateway.adjust(config);
  CHECK(pay("Authorize", "5") == "504");
  CHECK(last.delay.count() == duration(30s).count());
  CHECK(gateway.totals().held == 5);
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "soap gateway: an addressed request gets a related response, also if it is a fault") {
  const auto is_related = [&] { return last.response.body.find("<wsa:RelatesTo>urn:1<") != std::string::npos; };
  const auto addressing = write_request_addressing("Ping", "urn:1", "https://gateway.example/?a&b");
  CHECK(ping(addressing + token()) == "200 PingResponse");
  CHECK(is_related());
  CHECK(ping(addressing + token({"shop", "wrong"})) == "500 FailedAuthentication");
  CHECK(is_related());
  CHECK(ping(write_request_addressing("Refund", "urn:1", "urn:to") + token()) == "500 ActionNotSupported");
  CHECK(ping("<wsa:ReplyTo><wsa:Address>urn:other</wsa:Address></wsa:ReplyTo>" + token()) ==
        "500 InvalidAddressingHeader");
  CHECK(ping(token()) == "200 PingResponse");
  CHECK(last.response.body.find("<wsa:") == std::string::npos);
}

}  // namespace
}  // namespace bv::soap
