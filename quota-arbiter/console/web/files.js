// Sends only the beginning of a file that is too large, so that its error comes without a long wait.

/** `CONSOLE_FILE_MAX_BYTES` in `limits.rs`. */
const FILE_MAX_BYTES = 16 * 1024 * 1024;

addEventListener('formdata', (event) => {
  const fields = /** @type {FormDataEvent} */ (event).formData;
  fields.forEach((value, name) => {
    if (value instanceof File && value.size > FILE_MAX_BYTES) {
      fields.set(name, value.slice(0, FILE_MAX_BYTES + 1), value.name);
    }
  });
});
