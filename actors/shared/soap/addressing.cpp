#include "actors/shared/soap/addressing.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/encoding.hpp>

#include "actors/shared/soap/contract.hpp"

namespace bv::soap {
namespace {

std::string addressing_uri(std::string_view name) { return std::string(addressing_namespace).append("/").append(name); }

const xml_element* addressing_block(const envelope& message, std::string_view name) {
  for (const auto& header : message.headers)
    if (header.is(addressing_namespace, name)) return &header;
  return nullptr;
}

std::string_view uri_in(const xml_element& block) {
  constexpr std::string_view space = " \t\r\n";
  std::string_view text = block.text;
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(space)));
  return text.substr(0, text.find_last_not_of(space) + 1);
}

std::string mandatory_block(const std::string& name, std::string_view uri) {
  return "<wsa:" + name + R"( soap:mustUnderstand="1">)" + escape_xml(uri) + "</wsa:" + name + ">";
}

}  // namespace

std::string message_id_from(bytes_view nonce) {
  // The version is 8, for a UUID that is made from a SHA-256 hash (RFC 9562, appendix B.2).
  const auto hex = to_hex(sha256(nonce));
  return "urn:uuid:" + hex.substr(0, 8) + "-" + hex.substr(8, 4) + "-8" + hex.substr(12, 3) + "-8" + hex.substr(15, 3) +
         "-" + hex.substr(18, 12);
}

std::string write_request_addressing(std::string_view operation, std::string_view message_id, std::string_view url) {
  return mandatory_block("Action", action_of(operation)) + text_element("wsa:MessageID", message_id) + "<wsa:ReplyTo>" +
         text_element("wsa:Address", addressing_uri("anonymous")) + "</wsa:ReplyTo>" + mandatory_block("To", url);
}

bool answers_other_request(const envelope& response, std::string_view message_id) {
  const auto reply = addressing_uri("reply");
  return std::ranges::any_of(response.headers, [&](const xml_element& header) {
    return header.is(addressing_namespace, "RelatesTo") &&
           header.attribute({}, "RelationshipType").value_or(reply) == reply && uri_in(header) != message_id &&
           uri_in(header) != addressing_uri("unspecified");
  });
}

std::optional<fault> check_request_addressing(const envelope& request) {
  for (const auto* const name : {"ReplyTo", "FaultTo"}) {
    const auto* const endpoint = addressing_block(request, name);
    if (endpoint && endpoint->value_of("Address") != addressing_uri("anonymous"))
      return fault{fault::kind::sender, "wsa:InvalidAddressingHeader",
                   std::string(name) + " must be the anonymous address"};
  }
  const auto* const action = addressing_block(request, "Action");
  if (action && uri_in(*action) != action_of(request.payload.name))
    return fault{fault::kind::sender, "wsa:ActionNotSupported", "Action must be the soapAction of the operation"};
  return std::nullopt;
}

std::string write_response_addressing(const envelope& request, bool is_fault) {
  if (!addressing_block(request, "Action")) return {};
  // The WSDL names no action for a response, so the default applies (WS-Addressing Metadata, section 4.4.4).
  const auto action = is_fault
                          ? addressing_uri("soap/fault")
                          : std::string(payment_namespace) + ":PaymentGateway:" + request.payload.name + "Response";
  const auto* const id = addressing_block(request, "MessageID");
  return mandatory_block("Action", action) + (id ? text_element("wsa:RelatesTo", uri_in(*id)) : "");
}

}  // namespace bv::soap
