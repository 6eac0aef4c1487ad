#include "actors/domains/notifications/letters/words.hpp"

#include "actors/common/text.hpp"

namespace bv::notifications {
namespace {

constexpr words english{
    .language = "en",
    .paid = {"Your order {} is confirmed", "Thank you for your order",
             "We have received your payment, and will write again when your order is on its way."},
    .shipped = {"A parcel of your order {} is on its way", "Your parcel is on its way",
                "We have handed it to the carrier."},
    .delivered = {"Your order {} has arrived", "Your order has arrived",
                  "It has been delivered. We hope you enjoy it."},
    .cancelled = {"Your order {} is cancelled", "Your order is cancelled",
                  "Nothing will be sent. If you have paid, we will refund your original payment method."},
    .refunded = {"A refund for your order {}", "Your money is on its way back",
                 "We have refunded your original payment method. It may take a few days to show on your account."},
    .return_asked = {"Your return for order {}", "We are expecting your return",
                     "Please pack the items well, and put a note with the order number in the parcel."},
    .return_received = {"Your return for order {} has arrived", "Your return has arrived",
                        "Thank you. We will write again about your refund or exchange."},
    .return_declined = {"About your return for order {}", "We can’t accept your return",
                        "We are sorry: we can’t take these items back."},
    .order = "Order {}",
    .placed_on = "Placed on {}",
    .view_order = "View your order",
    .subtotal = "Subtotal",
    .shipping = "Shipping",
    .free = "Free",
    .total = "Total",
    .tax_on_top = "{0} {1}%",
    .tax_included = "Includes {0} {1}%",
    .decimal_mark = '.',
    .ship_to = "Delivery address",
    .in_this_parcel = "In this parcel",
    .tracking = "Tracking number",
    .amount_refunded = "Refunded",
    .returned_goods = "Your return",
    .in_exchange = "In exchange for",
    .send_back_to = "Please send it to",
    .reason = "The reason",
    .why_this_mail = "You are getting this message because you ordered from us.",
    .tax_id = "Tax ID"};

constexpr words german{
    .language = "de",
    .paid = {"Ihre Bestellung {} ist bestätigt", "Vielen Dank für Ihre Bestellung",
             "Ihre Zahlung ist eingegangen. Wir melden uns, sobald Ihre Bestellung unterwegs ist."},
    .shipped = {"Ein Paket Ihrer Bestellung {} ist unterwegs", "Ihr Paket ist unterwegs",
                "Wir haben es dem Paketdienst übergeben."},
    .delivered = {"Ihre Bestellung {} ist angekommen", "Ihre Bestellung ist angekommen",
                  "Sie wurde zugestellt. Wir wünschen Ihnen viel Freude damit."},
    .cancelled = {"Ihre Bestellung {} wurde storniert", "Ihre Bestellung wurde storniert",
                  "Es wird nichts versandt. Falls Sie bezahlt haben, erhalten Sie das Geld auf demselben Weg zurück."},
    .refunded =
        {"Erstattung zu Ihrer Bestellung {}", "Ihre Erstattung ist unterwegs",
         "Sie erhalten das Geld auf demselben Weg zurück, auf dem Sie bezahlt haben. Das kann einige Tage dauern."},
    .return_asked = {"Ihre Rücksendung zur Bestellung {}", "Wir erwarten Ihre Rücksendung",
                     "Bitte verpacken Sie die Artikel gut und legen Sie einen Zettel mit der Bestellnummer bei."},
    .return_received = {"Ihre Rücksendung zur Bestellung {} ist eingegangen", "Ihre Rücksendung ist eingegangen",
                        "Vielen Dank. Zur Erstattung oder zum Umtausch melden wir uns noch einmal."},
    .return_declined = {"Zu Ihrer Rücksendung (Bestellung {})", "Wir können Ihre Rücksendung nicht annehmen",
                        "Leider können wir diese Artikel nicht zurücknehmen."},
    .order = "Bestellung {}",
    .placed_on = "Aufgegeben am {}",
    .view_order = "Bestellung ansehen",
    .subtotal = "Zwischensumme",
    .shipping = "Versand",
    .free = "kostenlos",
    .total = "Gesamt",
    .tax_on_top = "zzgl. {1}\u00a0% {0}",
    .tax_included = "enthält {1}\u00a0% {0}",
    .decimal_mark = ',',
    .ship_to = "Lieferadresse",
    .in_this_parcel = "In diesem Paket",
    .tracking = "Sendungsnummer",
    .amount_refunded = "Erstattet",
    .returned_goods = "Ihre Rücksendung",
    .in_exchange = "Im Umtausch gegen",
    .send_back_to = "Bitte senden Sie das Paket an",
    .reason = "Der Grund",
    .why_this_mail = "Sie erhalten diese Nachricht, weil Sie bei uns bestellt haben.",
    .tax_id = "USt-IdNr."};

constexpr words japanese{
    .language = "ja",
    .paid = {"ご注文を承りました（注文番号 {}）", "ご注文ありがとうございます",
             "お支払いを確認いたしました。商品を発送しましたら、改めてご連絡いたします。"},
    .shipped = {"商品を発送しました（注文番号 {}）", "商品を発送しました", "お届けまで今しばらくお待ちください。"},
    .delivered = {"商品をお届けしました（注文番号 {}）", "商品をお届けしました",
                  "配達が完了しました。ご利用いただき、ありがとうございました。"},
    .cancelled = {"ご注文はキャンセルされました（注文番号 {}）", "キャンセルのお知らせ",
                  "商品は発送されません。お支払い済みの場合は、同じお支払い方法で返金いたします。"},
    .refunded = {"返金のお知らせ（注文番号 {}）", "返金のお知らせ",
                 "ご注文時のお支払い方法で返金いたしました。反映まで数日かかる場合がございます。"},
    .return_asked = {"返品を受け付けました（注文番号 {}）", "返品を受け付けました",
                     "商品をしっかりと梱包し、注文番号を書いたメモを同封してください。"},
    .return_received = {"返品商品が到着しました（注文番号 {}）", "返品商品が到着しました",
                        "返金または交換につきましては、改めてご連絡いたします。"},
    .return_declined = {"返品についてのお知らせ（注文番号 {}）", "返品をお受けできません",
                        "誠に申し訳ございませんが、以下の商品の返品はお受けできません。"},
    .order = "注文番号 {}",
    .placed_on = "ご注文日 {}",
    .view_order = "注文内容を確認する",
    .subtotal = "小計",
    .shipping = "送料",
    .free = "無料",
    .total = "合計",
    .tax_on_top = "{0}（{1}%）",
    .tax_included = "うち{0}（{1}%）",
    .decimal_mark = '.',
    .ship_to = "お届け先",
    .in_this_parcel = "発送した商品",
    .tracking = "お問い合わせ番号",
    .amount_refunded = "返金額",
    .returned_goods = "返品商品",
    .in_exchange = "交換後の商品",
    .send_back_to = "返送先",
    .reason = "理由",
    .why_this_mail = "このメールは、ご注文いただいたお客様にお送りしています。",
    .tax_id = "登録番号"};

}  // namespace

const words& words_in(std::string_view language) {
  const auto wanted = common::folded(language.substr(0, language.find('-')));
  for (const auto* known : {&german, &japanese})
    if (known->language == wanted) return *known;
  return english;
}

}  // namespace bv::notifications
