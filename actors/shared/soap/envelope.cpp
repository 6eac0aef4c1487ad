#include "actors/shared/soap/envelope.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/adapter/http.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <cctype>
#include <utility>

namespace bv::soap {
namespace {

std::string namespace_of(version soap) {
  return soap == version::soap_1_1 ? "http://schemas.xmlsoap.org/soap/envelope/"
                                   : "http://www.w3.org/2003/05/soap-envelope";
}

std::string_view charset_of(std::string_view content_type) {
  constexpr std::string_view key = "charset=";
  std::string_view charset;
  http::any_of(content_type, ';', [&](std::string_view parameter) {
    if (http::same_token(parameter.substr(0, key.size()), key)) charset = parameter.substr(key.size());
    return !charset.empty();
  });
  const bool is_quoted = charset.size() >= 2 && charset.starts_with('"') && charset.ends_with('"');
  return is_quoted ? charset.substr(1, charset.size() - 2) : charset;
}

bool is_for_ultimate_receiver(version soap, const xml_element& header) {
  const auto uri = namespace_of(soap);
  const auto role = header.attribute(uri, soap == version::soap_1_1 ? "actor" : "role").value_or("");
  if (soap == version::soap_1_1) return role.empty() || role == "http://schemas.xmlsoap.org/soap/actor/next";
  return role.empty() || role == uri + "/role/next" || role == uri + "/role/ultimateReceiver";
}

bool is_known_header(const xml_element& header) {
  constexpr std::array<std::string_view, 7> addressing_blocks{"Action",    "FaultTo", "From", "MessageID",
                                                              "RelatesTo", "ReplyTo", "To"};
  return header.is(security_namespace, "Security") ||
         (header.namespace_uri == addressing_namespace && std::ranges::count(addressing_blocks, header.name) > 0);
}

void append_codes(std::vector<std::string>& codes, std::string_view qualified_name) {
  for (auto& code : split(qualified_name.substr(qualified_name.rfind(':') + 1), '.'))
    if (is_fault_code(code)) codes.push_back(std::move(code));
}

std::string standard_code(version soap, fault::kind code) {
  switch (code) {
    case fault::kind::version_mismatch: return "soap:VersionMismatch";
    case fault::kind::must_understand: return "soap:MustUnderstand";
    case fault::kind::sender: return soap == version::soap_1_1 ? "soap:Client" : "soap:Sender";
    case fault::kind::receiver: break;
  }
  return soap == version::soap_1_1 ? "soap:Server" : "soap:Receiver";
}

std::string fault_fields_1_1(const fault& problem) {
  const auto code = problem.subcode.empty() ? standard_code(version::soap_1_1, problem.code) : problem.subcode;
  return text_element("faultcode", code) + text_element("faultstring", problem.reason) +
         (problem.detail.empty() ? "" : "<detail>" + problem.detail + "</detail>");
}

std::string fault_fields_1_2(const fault& problem) {
  auto fields = "<soap:Code>" + text_element("soap:Value", standard_code(version::soap_1_2, problem.code));
  if (!problem.subcode.empty())
    fields += "<soap:Subcode>" + text_element("soap:Value", problem.subcode) + "</soap:Subcode>";
  fields += R"(</soap:Code><soap:Reason><soap:Text xml:lang="en">)" + escape_xml(problem.reason) +
            "</soap:Text></soap:Reason>";
  return problem.detail.empty() ? fields : fields + "<soap:Detail>" + problem.detail + "</soap:Detail>";
}

}  // namespace

std::string content_type_of(version soap) {
  return soap == version::soap_1_1 ? "text/xml; charset=utf-8" : "application/soap+xml; charset=utf-8";
}

std::optional<version> version_of_content_type(std::string_view content_type) {
  const auto media_type = http::trim(content_type.substr(0, content_type.find(';')));
  if (http::same_token(media_type, "application/soap+xml")) return version::soap_1_2;
  if (http::same_token(media_type, "text/xml") || http::same_token(media_type, "application/xml"))
    return version::soap_1_1;
  return std::nullopt;
}

const xml_element* envelope::security() const {
  for (const auto& header : headers)
    if (header.is(security_namespace, "Security")) return &header;
  return nullptr;
}

const xml_element* envelope::not_understood() const {
  for (const auto& header : headers) {
    const auto mandatory = header.attribute(namespace_of(soap), "mustUnderstand").value_or("0");
    if (mandatory != "0" && mandatory != "false" && !is_known_header(header)) return &header;
  }
  return nullptr;
}

bool envelope::is_fault() const { return payload.is(namespace_of(soap), "Fault"); }

result<envelope> read_envelope(bytes_view document, std::string_view content_type, std::size_t size_bytes_max) {
  BV_ASSIGN(auto root, parse_xml(document, charset_of(content_type), size_bytes_max));
  envelope message;
  if (root.namespace_uri == namespace_of(version::soap_1_2)) message.soap = version::soap_1_2;
  const auto uri = namespace_of(message.soap);
  if (!root.is(uri, "Envelope"))
    return failure(error_kind::invalid, "soap_version_mismatch", "the document is not a SOAP 1.1 or 1.2 envelope");

  auto part = root.children.begin();
  if (part != root.children.end() && part->is(uri, "Header")) {
    message.headers = std::move(part->children);
    std::erase_if(message.headers, [&](const auto& header) { return !is_for_ultimate_receiver(message.soap, header); });
    ++part;
  }
  if (part == root.children.end() || !part->is(uri, "Body") || part->children.empty())
    return failure(error_kind::invalid, "xml_invalid", "the envelope needs a Body with an element, after any Header");
  // A Header in the wrong place could have a mandatory block. SOAP 1.1 allows other elements here, and 1.2 allows none.
  const auto is_misplaced = [&](const xml_element& trailer) {
    return message.soap == version::soap_1_2 || trailer.namespace_uri == uri;
  };
  if (std::any_of(part + 1, root.children.end(), is_misplaced))
    return failure(error_kind::invalid, "xml_invalid", "the Body must be the last element of the envelope");
  message.payload = std::move(part->children.front());
  return message;
}

std::string write_envelope(version soap, std::string_view headers, std::string_view payload) {
  std::string document = R"(<?xml version="1.0" encoding="UTF-8"?><soap:Envelope xmlns:soap=")" + namespace_of(soap);
  document.append(R"(" xmlns:pay=")").append(payment_namespace);
  document.append(R"(" xmlns:wsa=")").append(addressing_namespace);
  document.append(R"(" xmlns:wsse=")").append(security_namespace);
  document.append(R"(" xmlns:wsu=")").append(security_utility_namespace).append("\">");
  if (!headers.empty()) document.append("<soap:Header>").append(headers).append("</soap:Header>");
  return document.append("<soap:Body>").append(payload).append("</soap:Body></soap:Envelope>");
}

bool is_fault_code(std::string_view code) {
  constexpr std::size_t size_max = 80;
  return !code.empty() && code.size() <= size_max &&
         std::ranges::all_of(code, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '-'; });
}

// Both layouts are read whatever the envelope's version is, because some toolkits mix them.
std::vector<std::string> codes_of_fault(const xml_element& fault) {
  std::vector<std::string> codes;
  append_codes(codes, fault.value_of("faultcode"));
  for (const auto* code = fault.child("Code"); code; code = code->child("Subcode"))
    append_codes(codes, code->value_of("Value"));
  for (const auto* const detail : {fault.child("detail"), fault.child("Detail")}) {
    if (!detail) continue;
    for (const auto& entry : detail->children) {
      append_codes(codes, entry.name);
      append_codes(codes, entry.value_of("Code"));
    }
  }
  return codes;
}

fault version_mismatch_fault() {
  // The Upgrade block has the namespace of SOAP 1.2 in both versions (Part 1, section 5.4.7 and appendix A).
  return {.code = fault::kind::version_mismatch,
          .subcode = {},
          .reason = "the document is not a SOAP 1.1 or 1.2 envelope",
          .headers = R"(<v12:Upgrade xmlns:v12=")" + namespace_of(version::soap_1_2) + R"(" xmlns:v11=")" +
                     namespace_of(version::soap_1_1) +
                     R"("><v12:SupportedEnvelope qname="v12:Envelope"/>)"
                     R"(<v12:SupportedEnvelope qname="v11:Envelope"/></v12:Upgrade>)"};
}

fault must_understand_fault(version soap, const xml_element& header) {
  fault problem{fault::kind::must_understand, {}, "the header block " + header.name + " is not understood"};
  // The namespace of the prefix `xml` must not be bound to another prefix.
  const bool can_be_named =
      !header.namespace_uri.empty() && header.namespace_uri != "http://www.w3.org/XML/1998/namespace";
  if (soap == version::soap_1_2 && can_be_named)
    problem.headers = R"(<soap:NotUnderstood qname="block:)" + escape_xml(header.name) + R"(" xmlns:block=")" +
                      escape_xml(header.namespace_uri) + "\"/>";
  return problem;
}

http_response write_fault(version soap, const fault& problem) {
  const auto fields = soap == version::soap_1_1 ? fault_fields_1_1(problem) : fault_fields_1_2(problem);
  const int status = soap == version::soap_1_2 && problem.code == fault::kind::sender ? 400 : 500;
  return {status, content_type_of(soap),
          write_envelope(soap, problem.headers, "<soap:Fault>" + fields + "</soap:Fault>")};
}

}  // namespace bv::soap
