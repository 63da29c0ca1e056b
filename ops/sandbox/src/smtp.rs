//! The server's side of SMTP, for the mail viewer and for the mail servers of tests and benches.

use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpStream;

/// Size of a mail. One with tickets has up to a few hundred kilobytes.
const MAIL_SIZE_MAX_BYTES: u64 = 2 * 1024 * 1024;
/// Size of a read, so that a mail with tickets takes few system calls.
const READ_BYTES: usize = 64 * 1024;

/// Talks to one SMTP client. Passes the recipients and the content of each mail to `accept`, with
/// `\n` as line breaks. If that returns `false`, the client is asked to try again later.
pub async fn receive_mails(
    stream: TcpStream,
    mut accept: impl FnMut(Vec<String>, String) -> bool,
) -> std::io::Result<()> {
    let mut stream = BufReader::with_capacity(READ_BYTES, stream);
    stream.write_all(b"220 ready\r\n").await?;
    let (mut recipients, mut line) = (Vec::new(), String::new());
    while stream.read_line(&mut line).await? > 0 {
        let command = line.trim_end().to_owned();
        line.clear();
        let answer = match command.split([' ', ':']).next().unwrap_or_default() {
            "EHLO" | "RSET" | "NOOP" => "250 ok",
            "MAIL" => {
                recipients.clear();
                "250 ok"
            }
            "RCPT" => {
                let address = command.split(['<', '>']).nth(1).unwrap_or_default();
                recipients.push(address.to_owned());
                "250 ok"
            }
            "DATA" => {
                stream.write_all(b"354 go on\r\n").await?;
                let content = read_content(&mut stream).await?;
                let is_accepted = accept(std::mem::take(&mut recipients), content);
                if is_accepted { "250 accepted" } else { "451 try again later" }
            }
            "QUIT" => return stream.write_all(b"221 bye\r\n").await,
            _ => "502 unknown command",
        };
        stream.write_all(format!("{answer}\r\n").as_bytes()).await?;
    }
    Ok(())
}

/// Reads up to the line that has only a dot. Fails if the mail is too large or incomplete.
async fn read_content(stream: &mut BufReader<TcpStream>) -> std::io::Result<String> {
    let (mut content, mut line_start) = (Vec::<u8>::new(), 0_usize);
    let mut stream = stream.take(MAIL_SIZE_MAX_BYTES);
    while stream.read_until(b'\n', &mut content).await? > 0 {
        if content[line_start..] == *b".\r\n" {
            content.truncate(line_start);
            return String::from_utf8(content).map_err(|_| std::io::ErrorKind::InvalidData.into());
        }
        if content[line_start] == b'.' {
            content.remove(line_start);
        }
        if content[line_start..].ends_with(b"\r\n") {
            content.remove(content.len() - 2);
        }
        line_start = content.len();
    }
    Err(std::io::ErrorKind::UnexpectedEof.into())
}
