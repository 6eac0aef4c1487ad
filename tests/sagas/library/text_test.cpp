// covers: sagas/library/picture.cpp
#include <doctest/doctest.h>

#include <bitvelocity/picture.hpp>
#include <bitvelocity/text.hpp>

#include "base/text/base64.hpp"

namespace bv {

TEST_CASE("text: lengths count characters") {
  CHECK(character_count("aé日😀") == 4);
  CHECK(first_characters("aé日😀", 3) == "aé日");
  CHECK(first_characters("aé", 3) == "aé");
}

TEST_CASE("text: an ID ignores case, width, composition and invisible characters, but not accents") {
  for (const auto* same : {"Mu\u0308nster", "MÜNSTER", "ｍün\u200bster"}) CHECK(id_of_text(same) == digest("münster"));
  for (const auto* other : {"Munster", "Muenster", "Münster "}) CHECK(id_of_text(other) != digest("münster"));
  for (const auto* same : {"Straße", "STRASSE", "STRAẞE"}) CHECK(id_of_text(same) == digest("strasse"));
  CHECK(id_of_text("ΟΔΟΣ") == digest("οδοσ"));
  CHECK(id_of_text("\xff") == digest("\ufffd"));
}

TEST_CASE("text: a search needs every term, and ignores case, accents and width") {
  CHECK(text_search(" CAFE  ｍüll").matches("Müller's café"));
  CHECK_FALSE(text_search("cafe tea").matches("Müller's café"));
  CHECK(text_search("東京\u3000天気").matches("今日の東京の天気"));
  CHECK(text_search("ПРИВЕТ 😀").matches("😀 привет"));
  CHECK(text_search("don't").matches("I don’t know"));
  CHECK(text_search("don’t").matches("I don't know"));
  CHECK(text_search(" \n").empty());
  CHECK_FALSE(text_search(" ").matches("a b"));
}

TEST_CASE("text: a digest is SHA-256") {
  CHECK(digest("abc") == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
}

TEST_CASE("picture: the format is read from the file's signature") {
  const auto type_of = [](std::string_view file) {
    return decode_picture(to_base64(file)).value_or(picture_file{"none", ""}).media_type;
  };
  CHECK(type_of("\x89PNG\r\n\x1a\n....") == "image/png");
  CHECK(type_of("\xff\xd8\xff\xe0") == "image/jpeg");
  CHECK(type_of("GIF89a..") == "image/gif");
  CHECK(type_of("RIFF....WEBPVP8 ") == "image/webp");
  for (const auto* file : {"", "RIFF", "RIFF....WAVEfmt ", "\x89PNG", "<svg/>"}) CHECK(type_of(file) == "none");
  CHECK(decode_picture("R0lGODlh").value().content == "GIF89a");
  CHECK_FALSE(decode_picture("R0lGODlh!"));
}

}  // namespace bv
