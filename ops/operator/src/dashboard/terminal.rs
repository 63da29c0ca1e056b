//! The terminal while the dashboard runs: alternate screen, no echo, no cursor.
//!
//! Invariant: the terminal is restored when [`FullScreen`] is dropped, and before the message of a
//! panic is printed.

use super::screen::ScreenSize;
use super::text_line::{TextLine, TextTone};
use crossterm::style::{ContentStyle, PrintStyledContent, Stylize as _};
use crossterm::terminal::{self, Clear, ClearType};
use crossterm::{cursor, execute, queue};
use std::io::{self, IsTerminal as _, Read as _, Write as _};

/// `q`, Ctrl-C and Ctrl-D. The terminal sends no signals in raw mode.
const QUIT_KEYS: [u8; 4] = [b'q', b'Q', 3, 4];
/// For terminals that do not know their size, such as serial lines.
const DEFAULT_SIZE: ScreenSize = ScreenSize { columns: 80, rows: 24 };

/// Owns the terminal.
pub(super) struct FullScreen {
    size: ScreenSize,
    /// The lines on the screen. Only changes are sent, because the connection may be slow.
    shown: Vec<TextLine>,
}

impl FullScreen {
    /// Takes the terminal over. Calls `quit` when the operator presses one of [`QUIT_KEYS`].
    pub(super) fn enter(quit: impl FnOnce() + Send + 'static) -> io::Result<Self> {
        let screen = Self { size: DEFAULT_SIZE, shown: Vec::new() };
        let print_panic = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            restore();
            print_panic(panic);
        }));
        if io::stdin().is_terminal() {
            terminal::enable_raw_mode()?;
            // Not a task of the runtime, which would wait for this read when the program ends.
            std::thread::spawn(move || {
                let mut keys = io::stdin().lock().bytes().map_while(Result::ok);
                let _ = keys.any(|key| QUIT_KEYS.contains(&key));
                quit();
            });
        }
        let (enter, no_wrap) = (terminal::EnterAlternateScreen, terminal::DisableLineWrap);
        execute!(io::stdout(), enter, no_wrap, cursor::Hide)?;
        Ok(screen)
    }

    /// Shows the lines that `compose` makes for the present size, and help in the last row.
    pub(super) fn draw(
        &mut self,
        compose: impl FnOnce(ScreenSize) -> Vec<TextLine>,
    ) -> io::Result<()> {
        let size = match terminal::size() {
            Ok((columns @ 1.., rows @ 1..)) => {
                ScreenSize { columns: columns.into(), rows: rows.into() }
            }
            _ => DEFAULT_SIZE,
        };
        if std::mem::replace(&mut self.size, size) != size {
            self.shown.clear();
        }
        let mut lines = compose(ScreenSize { rows: size.rows - 1, ..size });
        lines.resize(size.rows - 1, TextLine::default());
        lines.push(TextLine::new(TextTone::Faint, "q quits").cut(size.columns));
        let mut bytes = Vec::new();
        for (row, line) in (0..).zip(&lines) {
            if self.shown.get(usize::from(row)) != Some(line) {
                queue!(bytes, cursor::MoveTo(0, row), Clear(ClearType::CurrentLine))?;
                for (tone, text) in &line.0 {
                    queue!(bytes, PrintStyledContent(style_of(*tone).apply(text)))?;
                }
            }
        }
        self.shown = lines;
        io::stdout().write_all(&bytes)?;
        io::stdout().flush()
    }
}

impl Drop for FullScreen {
    fn drop(&mut self) {
        // After a panic the hook has done it. Leaving twice would move the cursor over its message.
        if !std::thread::panicking() {
            restore();
        }
    }
}

/// Errors mean that the terminal is gone.
fn restore() {
    let (wrap, leave) = (terminal::EnableLineWrap, terminal::LeaveAlternateScreen);
    let _ = execute!(io::stdout(), cursor::Show, wrap, leave);
    let _ = terminal::disable_raw_mode();
}

/// Uses the terminal's own palette, which suits its background.
fn style_of(tone: TextTone) -> ContentStyle {
    let style = ContentStyle::new();
    match tone {
        TextTone::Plain => style,
        TextTone::Faint => style.dim(),
        TextTone::Strong => style.bold(),
        TextTone::Good => style.dark_green().bold(),
        TextTone::Warning => style.dark_yellow().bold(),
        TextTone::Urgent => style.dark_red().bold(),
    }
}
