/** Escapes HTML or SVG text or a quoted attribute. Unvalidated data may hold a string in the place of a number. */
export function escapeMarkup(text: string | number): string {
  return xmlText(String(text)).replaceAll(/[&<>"']/gu, (sign) => entities[sign] ?? sign);
}

/** Replaces the characters that XML forbids even as entities. */
export function xmlText(text: string): string {
  return text.replaceAll(/[^\t\n\r -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd');
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};
