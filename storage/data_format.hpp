#pragma once

namespace bv::storage {

/// The format of data folders. It grows when a program of before could not read what this one writes;
/// whatever was written in an earlier one is read for ever. tests/released/ has a folder of each.
inline constexpr unsigned data_format = 2;

}  // namespace bv::storage
