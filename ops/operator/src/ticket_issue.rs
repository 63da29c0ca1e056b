//! `ops ticket issue`: issues tickets for a guest or at the box office, and writes them to a PDF
//! file.

use crate::ticket_seats::TicketSeatFlags;
use crate::{CommandContext, CommandFailure, living_regions, output};
use anyhow::{Context as _, Result, bail};
use cluster::client::{AdminAccess, http_trusting};
use cluster::{ClusterFile, RegionAccess};
use common::errors::root_cause;
use region_api::body::Checked as _;
use region_api::wire::{BillingAddress, CategoryName, IssueRequest, PaidBy};
use region_api::{
    ConcertName, Currency, Money, OrderNumber, Problem, RegionName, SeatRun, TierName,
};
use serde_json::json;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;
use tempfile::NamedTempFile;
use uuid::Uuid;

/// Time for the answer: the region waits 8 s for tickets, 8 s for seats and 3 s for the invoice.
const TIMEOUT: Duration = Duration::from_secs(30);

/// Arguments of `ops ticket issue`.
#[derive(Debug, clap::Args)]
pub(crate) struct IssueArgs {
    /// Name of the concert
    concert: ConcertName,
    /// Tier or pass of the tickets, which may be hidden, or a trip such as second-1-3
    #[arg(long)]
    tier: TierName,
    /// Number of tickets [default: one for each --seat or --price, or 1]
    #[arg(long)]
    quantity: Option<u16>,
    #[command(flatten)]
    seat_flags: TicketSeatFlags,
    /// `guest` for free tickets, `cash` or `terminal`
    #[arg(long, value_name = "HOW", default_value = "guest")]
    paid_by: PaidBy,
    /// Price category of one ticket, such as `full` or `child`. Repeat it for each ticket
    #[arg(long = "price", value_name = "CATEGORY")]
    prices: Vec<CategoryName>,
    /// Why the tickets are issued. Stored in the region's audit log
    #[arg(long)]
    reason: String,
    /// Issue also before the sale, in a pause and until the concert ends, without the queue and the
    /// limits of buyers
    #[arg(long)]
    anytime: bool,
    /// Name on the tickets and in the export
    #[arg(long)]
    name: Option<String>,
    /// Also send the tickets to this address, if the region sends mails
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
    /// Number of the identity document of --name, if the concert asks for one
    #[arg(long, value_name = "NUMBER", requires = "name")]
    identity_number: Option<String>,
    /// Postal address on the invoice. Repeat it for each line
    #[arg(long, value_name = "LINE")]
    billing_address: Vec<String>,
    /// Person or business on the invoice [default: --name]
    #[arg(long, value_name = "NAME", requires = "billing_address")]
    billing_name: Option<String>,
    /// Country of that address, such as DE
    #[arg(long, value_name = "CODE", requires = "billing_address")]
    billing_country: Option<String>,
    /// The buyer's VAT identification number
    #[arg(long, value_name = "ID", requires = "billing_address")]
    vat_id: Option<String>,
    /// Language of tickets, invoice and mails, such as `de` [default: the shop's first]
    #[arg(long, value_name = "TAG")]
    language: Option<String>,
    /// The region that sells them [default: the first that is not written off]
    #[arg(long)]
    region: Option<RegionName>,
    /// Repeat an earlier request, and get its tickets [default: a new id]
    #[arg(long, value_name = "UUID")]
    request_id: Option<Uuid>,
    /// The PDF file, which must not exist. An invoice is written beside it
    /// [default: CONCERT-ORDER.pdf]
    #[arg(long, value_name = "FILE")]
    output: Option<PathBuf>,
}

impl IssueArgs {
    fn to_request(&self, seats: Option<SeatRun>) -> Result<IssueRequest> {
        let seated = seats.map(|run| u16::try_from(run.length).unwrap_or(u16::MAX));
        if let (Some(quantity), Some(seated)) = (self.quantity, seated)
            && quantity != seated
        {
            let why = format!("--quantity is {quantity}, but --seat names {seated}");
            return Err(CommandFailure::Usage(why).into());
        }
        let priced = u16::try_from(self.prices.len()).unwrap_or(u16::MAX);
        let billing_address = (!self.billing_address.is_empty()).then(|| BillingAddress {
            name: self.billing_name.as_ref().or(self.name.as_ref()).cloned().unwrap_or_default(),
            address: self.billing_address.join("\n"),
            country: self.billing_country.clone().unwrap_or_default(),
            vat_id: self.vat_id.clone().unwrap_or_default(),
        });
        let mut request = IssueRequest {
            request_id: self.request_id.unwrap_or_else(Uuid::new_v4),
            tier: self.tier.clone(),
            quantity: self.quantity.or(seated).unwrap_or(priced.max(1)),
            paid_by: self.paid_by,
            reason: self.reason.clone(),
            prices: Some(self.prices.clone()).filter(|prices| !prices.is_empty()),
            name: self.name.clone().unwrap_or_default(),
            email: self.email.clone(),
            language: self.language.clone(),
            identity: None,
            identity_number: self.identity_number.clone(),
            billing_address,
            anytime: self.anytime,
            first_seat: seats.map(|run| run.first),
        };
        request.clean_texts();
        request.check().map_err(|error| CommandFailure::Usage(error.to_string()))?;
        Ok(request)
    }
}

/// The region's answer.
struct IssuedTickets {
    order: OrderNumber,
    amount: Money,
    /// Their names, in a tier with seats.
    seats: Option<String>,
    /// The header of an order with an invoice.
    invoice: Option<String>,
    pdf: Vec<u8>,
}

/// Runs the command.
pub(crate) async fn run(context: &CommandContext, args: IssueArgs) -> Result<()> {
    let mut request = args.to_request(None)?;
    let cluster = ClusterFile::read(&context.home)?;
    let region = choose_region(&cluster, &args).await?;
    if args.seat_flags.is_given() {
        let seats = args.seat_flags.fetch_run(region, &args.concert, &args.tier).await?;
        request = args.to_request(Some(seats))?;
    }
    let mut draft = prepare_file(args.output.as_deref())?;

    // Before the request, because the command may be killed while it waits.
    let repeat = format!("--region {} --request-id {}", region.region, request.request_id);
    output::note(format_args!("If this is interrupted, repeat the command with {repeat}"));
    let IssuedTickets { order, amount, seats, invoice, pdf } =
        send(region, &args, &request).await?;

    let file = args.output.unwrap_or_else(|| format!("{}-{order}.pdf", args.concert).into());
    let written = draft.write_all(&pdf).and_then(|()| draft.as_file().sync_all());
    let kept = written.and_then(|()| draft.persist_noclobber(&file).map_err(|it| it.error));
    kept.with_context(|| {
        format!(
            "order {order} is issued, but {} was not written; repeat the command with {repeat} \
             and another --output",
            file.display()
        )
    })?;

    // Only a warning: after a failure, a script might issue the tickets again.
    let invoice = write_invoice(region, &request, invoice, &file).await.unwrap_or_else(|error| {
        output::note(format_args!("warning: the invoice of {order} was not written: {error:#}"));
        None
    });

    let IssueRequest { request_id, quantity, paid_by, .. } = request;
    if context.json {
        let mut result = json!({
            "order": order.to_string(), "tickets": quantity, "amount": amount, "paid_by": paid_by,
            "request_id": request_id, "region": region.region, "file": file,
            "user": request.guest().to_string(),
        });
        if let Some(seats) = seats {
            result["seats"] = seats.into();
        }
        if let Some(WrittenInvoice { number, file }) = invoice {
            result["invoice"] = json!({ "number": number, "file": file });
        }
        return output::json(&result);
    }
    let price = match paid_by {
        PaidBy::Guest => "free".to_owned(),
        PaidBy::Cash | PaidBy::Terminal => format!("{amount} ({paid_by})"),
    };
    let (tier, file) = (&args.tier, file.display());
    output::line(format_args!("✓ order {order}: {quantity} × {tier}, {price}; written to {file}"));
    if let Some(seats) = seats {
        output::line(format_args!("  {seats}"));
    }
    if let Some(WrittenInvoice { number, file }) = invoice {
        output::line(format_args!("  invoice {number}: written to {}", file.display()));
    }
    Ok(())
}

struct WrittenInvoice {
    number: String,
    file: PathBuf,
}

/// Writes the invoice beside the tickets, unless an earlier attempt has.
async fn write_invoice(
    region: &RegionAccess,
    request: &IssueRequest,
    number: Option<String>,
    tickets: &Path,
) -> Result<Option<WrittenInvoice>> {
    let Some(number) = number else { return Ok(None) };
    if number == IssueRequest::INVOICE_PENDING {
        bail!(
            "it has no number yet. Check that the seller has `name` and `address`, and \
             repeat the command as said above, with another --output"
        );
    }
    let file = tickets.with_file_name(format!("{}.pdf", number.replace('/', "-")));
    if !file.exists() {
        let language = request.language.as_deref().unwrap_or("*");
        let pdf = crate::invoice::fetch_pdf(region, &number, language).await;
        let mut draft = prepare_file(Some(&file))?;
        draft.write_all(&pdf.with_context(|| format!("try `ops invoice pdf {number}`"))?)?;
        draft.persist_noclobber(&file)?;
    }
    Ok(Some(WrittenInvoice { number, file }))
}

/// A repetition never moves to another region by default, which would issue a second order.
async fn choose_region<'a>(cluster: &'a ClusterFile, args: &IssueArgs) -> Result<&'a RegionAccess> {
    let usual = cluster.region(args.region.as_ref())?;
    let region = living_regions::choose(cluster, args.region.as_ref()).await?;
    if args.request_id.is_some() && region != usual {
        let why = format!(
            "nothing was done: {} is written off, so --request-id needs --region; a region that \
             does not know the id issues new tickets",
            usual.region
        );
        return Err(CommandFailure::Usage(why).into());
    }
    Ok(region)
}

/// Creates a temporary file beside the result, so that nothing is sold that cannot be written.
pub(crate) fn prepare_file(file: Option<&Path>) -> Result<NamedTempFile> {
    let usage = |why: String| CommandFailure::Usage(format!("nothing was done: {why}"));
    if let Some(file) = file.filter(|file| file.symlink_metadata().is_ok()) {
        return Err(usage(format!("{} exists; choose another --output", file.display())).into());
    }
    let folder = file.and_then(Path::parent).filter(|folder| !folder.as_os_str().is_empty());
    let folder = folder.unwrap_or(Path::new("."));
    let draft = NamedTempFile::new_in(folder);
    Ok(draft.map_err(|error| usage(format!("cannot write to {}: {error}", folder.display())))?)
}

async fn send(
    region: &RegionAccess,
    args: &IssueArgs,
    request: &IssueRequest,
) -> Result<IssuedTickets> {
    let (http, access) = (http_trusting(&region.admin_ca_file)?, AdminAccess::of(region)?);
    let url = format!("{}/v1/concerts/{}/issue", access.node_url(&http).await, args.concert);
    let unreachable = |error: reqwest::Error| {
        let advice = match (error.is_connect(), args.request_id) {
            (true, None) => "nothing was issued: try again, or choose another --region",
            (true, Some(_)) => {
                "this attempt issued nothing; if an earlier one did, another --region would issue \
                 the tickets a second time"
            }
            (false, _) => "the tickets may have been issued: repeat the command as said above",
        };
        CommandFailure::Unreachable(format!("POST {url}: {}; {advice}", root_cause(&error)))
    };
    let sent = http.post(&url).bearer_auth(&access.token).json(request).timeout(TIMEOUT).send();
    let answer = sent.await.map_err(unreachable)?;
    let (status, headers) = (answer.status(), answer.headers().clone());
    let body = answer.bytes().await.map_err(unreachable)?;
    if !status.is_success() {
        let problem = serde_json::from_slice::<Problem>(&body);
        let detail = problem.map_or_else(|_| status.to_string(), |problem| problem.detail);
        if status.is_server_error() {
            bail!("{detail}; repeat the command as said above");
        }
        bail!("{detail}");
    }

    let header = |name: &str| {
        let value = headers.get(name).and_then(|value| value.to_str().ok());
        value.with_context(|| format!("POST {url}: the answer lacks {name}"))
    };
    let amount = header(IssueRequest::AMOUNT_HEADER)?.parse()?;
    let currency = Currency::new(header(IssueRequest::CURRENCY_HEADER)?)?;
    let order = header(IssueRequest::ORDER_HEADER)?.parse()?;
    // The text has no `=`, `&` or `+`, so it is the name of a form's only field.
    let seats = headers.get(IssueRequest::SEATS_HEADER).map(|value| value.as_bytes());
    let seats = url::form_urlencoded::parse(seats.unwrap_or_default()).next();
    let seats = seats.map(|(names, _)| names.into_owned());
    let invoice = header(IssueRequest::INVOICE_HEADER).ok().map(str::to_owned);
    let amount = Money { amount, currency };
    Ok(IssuedTickets { order, amount, seats, invoice, pdf: body.to_vec() })
}
