#pragma once

#include <string>
#include <string_view>

#include "base/text/byte_order_mark.hpp"

namespace bv {

/// Why a PEM file does not give what is looked for, in words that OpenSSL does not have. `label`:
/// "CERTIFICATE" or "PRIVATE KEY", as in the line -----BEGIN CERTIFICATE-----.
inline std::string pem_fault(std::string_view text, std::string_view label) {
  if (text.empty()) return "the file is empty";
  if (is_utf16(text)) return "the file is UTF-16: save it as ASCII or UTF-8";
  if (label == "PRIVATE KEY" && text.find("ENCRYPTED") != text.npos)
    return "the key has a passphrase, which the server cannot prompt for; remove it with `openssl pkey -in OLD -out "
           "NEW`";
  const auto name = std::string(label);
  if (text.find(name + "-----") == text.npos) return "there is no " + name + " in the file";
  return "the " + name + " in the file is damaged";
}

}  // namespace bv
