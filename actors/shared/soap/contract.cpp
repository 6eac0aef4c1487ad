#include "actors/shared/soap/contract.hpp"

#include <array>
#include <charconv>

namespace bv::soap {
namespace {

struct wsdl_operation {
  std::string_view name, documentation;
};

constexpr std::array<wsdl_operation, 6> wsdl_operations{{
    {"Authorize", "Holds the amount, once for each Reference. Declined after Reverse."},
    {"Capture",
     "Captures the amount and releases the rest of the hold, once for each Reference. "
     "A first Capture after Reverse is declined."},
    {"Reverse",
     "Releases the hold, returns captured money that is not refunded yet, and closes the Reference. "
     "Succeeds for an unknown Reference."},
    {"Refund", "Returns the amount, once for each RefundReference. After Reverse, it succeeds and pays nothing."},
    {"Statement",
     "Lists up to 100 payments with held or captured money whose Reference is Account, a slash and an ID."},
    {"Ping", "Checks the credentials, and has no effect."},
}};

constexpr std::string_view wsdl_head = R"(<?xml version="1.0" encoding="UTF-8"?>
<definitions name="PaymentGateway" targetNamespace="{namespace}" xmlns:pay="{namespace}"
    xmlns="http://schemas.xmlsoap.org/wsdl/" xmlns:xsd="http://www.w3.org/2001/XMLSchema"
    xmlns:soap11="http://schemas.xmlsoap.org/wsdl/soap/" xmlns:soap12="http://schemas.xmlsoap.org/wsdl/soap12/">
  <documentation>Each request needs a WS-Security UsernameToken. Amounts are in ISO 4217 minor units.</documentation>
  <types>
    <xsd:schema targetNamespace="{namespace}" elementFormDefault="qualified">
      <xsd:element name="Authorize"><xsd:complexType><xsd:sequence>
        <xsd:element name="Reference" type="xsd:string"/>
        <xsd:element name="AmountMinor" type="xsd:long"/>
        <xsd:element name="Currency" type="xsd:string"/>
        <xsd:element name="CardToken" type="xsd:string" minOccurs="0"/>
      </xsd:sequence></xsd:complexType></xsd:element>
      <xsd:element name="AuthorizeResponse"><xsd:complexType><xsd:sequence>
        <xsd:element name="AuthorizationCode" type="xsd:string"/>
      </xsd:sequence></xsd:complexType></xsd:element>
      <xsd:element name="Capture"><xsd:complexType><xsd:sequence>
        <xsd:element name="Reference" type="xsd:string"/>
        <xsd:element name="AmountMinor" type="xsd:long"/>
        <xsd:element name="Currency" type="xsd:string"/>
      </xsd:sequence></xsd:complexType></xsd:element>
      <xsd:element name="CaptureResponse"><xsd:complexType><xsd:sequence/></xsd:complexType></xsd:element>
      <xsd:element name="Reverse"><xsd:complexType><xsd:sequence>
        <xsd:element name="Reference" type="xsd:string"/>
      </xsd:sequence></xsd:complexType></xsd:element>
      <xsd:element name="ReverseResponse"><xsd:complexType><xsd:sequence/></xsd:complexType></xsd:element>
      <xsd:element name="Refund"><xsd:complexType><xsd:sequence>
        <xsd:element name="Reference" type="xsd:string"/>
        <xsd:element name="AmountMinor" type="xsd:long"/>
        <xsd:element name="Currency" type="xsd:string"/>
        <xsd:element name="RefundReference" type="xsd:string"/>
      </xsd:sequence></xsd:complexType></xsd:element>
      <xsd:element name="RefundResponse"><xsd:complexType><xsd:sequence/></xsd:complexType></xsd:element>
      <xsd:element name="Statement"><xsd:complexType><xsd:sequence>
        <xsd:element name="Account" type="xsd:string"/>
        <xsd:element name="Since" type="xsd:dateTime" minOccurs="0"/>
        <xsd:element name="Cursor" type="xsd:string" minOccurs="0"/>
      </xsd:sequence></xsd:complexType></xsd:element>
      <xsd:element name="StatementResponse"><xsd:complexType><xsd:sequence>
        <xsd:element name="Payment" type="pay:Payment" minOccurs="0" maxOccurs="unbounded"/>
        <xsd:element name="NextCursor" type="xsd:string" minOccurs="0"/>
      </xsd:sequence></xsd:complexType></xsd:element>
      <xsd:complexType name="Payment"><xsd:sequence>
        <xsd:element name="Reference" type="xsd:string"/>
        <xsd:element name="Currency" type="xsd:string"/>
        <xsd:element name="HeldMinor" type="xsd:long"/>
        <xsd:element name="CapturedMinor" type="xsd:long"/>
        <xsd:element name="RefundedMinor" type="xsd:long"/>
      </xsd:sequence></xsd:complexType>
      <xsd:element name="Ping"><xsd:complexType><xsd:sequence/></xsd:complexType></xsd:element>
      <xsd:element name="PingResponse"><xsd:complexType><xsd:sequence/></xsd:complexType></xsd:element>
      <xsd:element name="PaymentFault"><xsd:complexType><xsd:sequence>
        <xsd:element name="Code" type="xsd:string"/>
      </xsd:sequence></xsd:complexType></xsd:element>
    </xsd:schema>
  </types>
  <message name="PaymentFault"><part name="fault" element="pay:PaymentFault"/></message>
)";

constexpr std::string_view wsdl_messages =
    R"(  <message name="{operation}Input"><part name="parameters" element="pay:{operation}"/></message>
  <message name="{operation}Output"><part name="parameters" element="pay:{operation}Response"/></message>
)";

constexpr std::string_view wsdl_abstract_operation = R"(    <operation name="{operation}">
      <documentation>{documentation}</documentation>
      <input message="pay:{operation}Input"/>
      <output message="pay:{operation}Output"/>
      <fault name="PaymentFault" message="pay:PaymentFault"/>
    </operation>
)";

constexpr std::string_view wsdl_bound_operation = R"(    <operation name="{operation}">
      <soap{version}:operation soapAction="{action}"/>
      <input><soap{version}:body use="literal"/></input>
      <output><soap{version}:body use="literal"/></output>
      <fault name="PaymentFault"><soap{version}:fault name="PaymentFault" use="literal"/></fault>
    </operation>
)";

constexpr std::string_view wsdl_binding = R"(  <binding name="Soap{version}" type="pay:PaymentGateway">
    <soap{version}:binding style="document" transport="http://schemas.xmlsoap.org/soap/http"/>
{operations}  </binding>
)";

constexpr std::string_view wsdl_service = R"(  <service name="PaymentGateway">
    <port name="Soap11" binding="pay:Soap11"><soap11:address location="{address}"/></port>
    <port name="Soap12" binding="pay:Soap12"><soap12:address location="{address}"/></port>
  </service>
</definitions>
)";

std::string filled_in(std::string_view pattern, std::string_view placeholder, std::string_view value) {
  std::string text;
  for (auto found = pattern.find(placeholder); found != std::string_view::npos; found = pattern.find(placeholder)) {
    text.append(pattern.substr(0, found)).append(value);
    pattern.remove_prefix(found + placeholder.size());
  }
  return text.append(pattern);
}

std::string for_each_operation(std::string_view pattern) {
  std::string text;
  for (const auto& [name, documentation] : wsdl_operations) {
    const auto named = filled_in(filled_in(pattern, "{operation}", name), "{action}", action_of(name));
    text += filled_in(named, "{documentation}", documentation);
  }
  return text;
}

}  // namespace

std::string action_of(std::string_view operation) {
  return std::string(payment_namespace).append("#").append(operation);
}

std::string write_field(std::string_view name, std::string_view text) { return write_group(name, escape_xml(text)); }

std::string write_group(std::string_view name, std::string_view fields) {
  return std::string("<pay:").append(name).append(">").append(fields).append("</pay:").append(name).append(">");
}

std::optional<std::int64_t> read_amount(const xml_element& group, std::string_view name) {
  auto digits = group.value_of(name);
  if (digits.starts_with('+')) digits.remove_prefix(1);
  std::int64_t amount = 0;
  const auto [end, problem] = std::from_chars(digits.data(), digits.data() + digits.size(), amount);
  if (problem != std::errc{} || end != digits.data() + digits.size() || amount < 0) return std::nullopt;
  return amount;
}

std::string write_wsdl(std::string_view address) {
  const auto binding = filled_in(wsdl_binding, "{operations}", for_each_operation(wsdl_bound_operation));
  return filled_in(wsdl_head, "{namespace}", payment_namespace) + for_each_operation(wsdl_messages) +
         "  <portType name=\"PaymentGateway\">\n" + for_each_operation(wsdl_abstract_operation) + "  </portType>\n" +
         filled_in(binding, "{version}", "11") + filled_in(binding, "{version}", "12") +
         filled_in(wsdl_service, "{address}", escape_xml(address));
}

}  // namespace bv::soap
