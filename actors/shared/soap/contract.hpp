// The operations of a payment gateway, in the document/literal wrapped style (docs/apps/soap-gateway.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/shared/soap/envelope.hpp"

namespace bv::soap {

/// The `soapAction` of an operation.
std::string action_of(std::string_view operation);

/// A field of a request or response, with the text escaped.
std::string write_field(std::string_view name, std::string_view text);
/// An element of the contract's namespace whose content is XML.
std::string write_group(std::string_view name, std::string_view fields);
/// Nothing unless the field is an `xsd:long` that is not negative.
std::optional<std::int64_t> read_amount(const xml_element& group, std::string_view name);

/// WSDL 1.1 with a SOAP 1.1 and a SOAP 1.2 port, both at `address`.
std::string write_wsdl(std::string_view address);

}  // namespace bv::soap
