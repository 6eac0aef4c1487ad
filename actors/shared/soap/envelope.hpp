// Envelopes and faults of SOAP 1.1 (W3C Note, sections 4 and 6) and SOAP 1.2 (Part 1, section 5; Part 2, section 7).
#pragma once

#include <bitvelocity/adapter/documents.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bv::soap {

enum class version : std::uint8_t { soap_1_1, soap_1_2 };

/// Our envelopes bind these to the prefixes `pay`, `wsa`, `wsse` and `wsu`.
inline constexpr std::string_view payment_namespace = "urn:bitvelocity:payment-gateway:1";
inline constexpr std::string_view addressing_namespace = "http://www.w3.org/2005/08/addressing";
inline constexpr std::string_view security_namespace =
    "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd";
inline constexpr std::string_view security_utility_namespace =
    "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-utility-1.0.xsd";

/// With the charset of our envelopes.
std::string content_type_of(version soap);
/// The version that a Content-Type implies. None unless it is an XML media type.
std::optional<version> version_of_content_type(std::string_view content_type);

struct envelope {
  version soap = version::soap_1_1;
  std::vector<xml_element> headers;  ///< the header blocks that are addressed to the ultimate receiver
  xml_element payload;               ///< the first child of the body

  /// The first `wsse:Security` block, or null.
  [[nodiscard]] const xml_element* security() const;
  /// The first block with `mustUnderstand` that is neither that nor one of WS-Addressing, or null. If there is one, the
  /// message must not be processed.
  [[nodiscard]] const xml_element* not_understood() const;
  [[nodiscard]] bool is_fault() const;
};

/// Errors: those of parse_xml(); `soap_version_mismatch` if the root is no envelope of either version.
result<envelope> read_envelope(bytes_view document, std::string_view content_type, std::size_t size_bytes_max);
/// `headers` and `payload` are XML, and may use the prefix `soap`.
std::string write_envelope(version soap, std::string_view headers, std::string_view payload);

/// The codes of a received fault, from the most general to the most specific: the fault code or its subcodes, each split
/// at dots, then the name and the `Code` of each detail entry. Prefixes are dropped, because many gateways do not bind
/// them. So are codes that fail is_fault_code().
std::vector<std::string> codes_of_fault(const xml_element& fault);
/// 1 to 80 ASCII letters, digits, `_` and `-`: safe to store and to log.
bool is_fault_code(std::string_view code);

/// A fault to send.
struct fault {
  enum class kind : std::uint8_t { version_mismatch, must_understand, sender, receiver };
  kind code = kind::sender;
  std::string subcode;  ///< with the prefix `pay`, `wsa` or `wsse`, or empty. SOAP 1.1 sends it as the fault code
  std::string reason;
  std::string headers = {}, detail = {};  ///< XML
};
fault version_mismatch_fault();
fault must_understand_fault(version soap, const xml_element& header);

struct http_response {
  int status = 200;
  std::string content_type, body;
};
http_response write_fault(version soap, const fault& problem);

}  // namespace bv::soap
