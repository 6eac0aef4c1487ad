#pragma once

#include <clocale>

namespace bv::repl {

/// While it lives, this thread's C functions read and write UTF-8
/// and know how wide characters are, whatever the user's locale is.
class utf8_meanwhile {
 public:
  utf8_meanwhile() : before_(::uselocale(utf8())) {}
  ~utf8_meanwhile() { ::uselocale(before_); }
  utf8_meanwhile(const utf8_meanwhile&) = delete;
  utf8_meanwhile& operator=(const utf8_meanwhile&) = delete;

 private:
  static locale_t utf8() {
    static const locale_t made = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    return made;
  }
  const locale_t before_;
};

}  // namespace bv::repl
