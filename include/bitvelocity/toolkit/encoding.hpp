// Encodings and hashes.
//
// - `to_base64`, `from_base64`
// - `to_base64url`, `from_base64url`
// - `append_percent_encoded`, `percent_decoded`
// - `html`: markup that escapes inserted text
// - `hash64`, `hash128`: not cryptographic
// - `sha256`, `to_hex`
// - `is_ean13`, `ean13_for`
// - `put_varint`, `put_key64`, `decoder`: compact rows and ordered keys
#pragma once

#include "base/base64url.hpp"
#include "base/ean13.hpp"
#include "base/hash.hpp"
#include "base/sha256.hpp"
#include "base/text/base64.hpp"
#include "base/text/html.hpp"
#include "base/text/percent.hpp"
#include "storage/coding.hpp"
