/**
 * Sanitizes untrusted text for display, so that it cannot control a terminal or reverse the reading order.
 */

/** Replaces control codes with their symbols (`␛`) and bidirectional marks with `�`. Line breaks are kept. */
export function plainText(text: string): string {
  return text.replaceAll(/[^\P{Cc}\n]|[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu, (sign) => {
    const code = sign.charCodeAt(0);
    if (code < 0x20) return String.fromCharCode(0x24_00 + code);
    return code === 0x7f ? '␡' : '�';
  });
}

/** Like {@link plainText}, but leaves out the middle of a long text. The end stays, because it often has the remedy. */
export function briefText(text: string, maxLength = 500): string {
  if (text.length <= maxLength) return plainText(text);
  const kept = Math.floor(maxLength / 2);
  const brief = `${text.slice(0, kept)} … (${text.length - 2 * kept} characters omitted) … ${text.slice(-kept)}`;
  // A cut may have split a surrogate pair.
  return plainText(brief).replaceAll(/\p{Cs}/gu, '');
}
