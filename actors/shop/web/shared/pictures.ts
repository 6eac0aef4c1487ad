// The catalogue's pictures, in the sizes that the node has of them (docs/apps/catalogue.md).
import type { PictureView } from "../../../../protocols/web/shared/client";

/** Of the smallest size that has so many pixels. */
export const pictureAddress = (id: string, width: number): string => `/api/catalog/pictures/${encodeURIComponent(id)}/file?width=${width}`;

interface Sources {
  src: string;
  srcset: string;
  width: number;
  height: number;
}

/** `<img sizes="…" {...sourcesOf(picture)} alt={picture.text} />`: the browser takes the size that it needs. */
export const sourcesOf = ({ url, widths, width, height }: PictureView.ShownPicture): Sources => ({
  srcset: widths.map((one) => `${url}?width=${one} ${one}w`).join(", "),
  src: url,
  width,
  height,
});
